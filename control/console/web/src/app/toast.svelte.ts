// Toasts confirm an action and offer to undo it. Errors are shown where they occurred instead.

export interface Toast {
	text: string;
	undo?: () => void | Promise<void>;
}

const duration = 10_000; // ms

class Toasts {
	shown: Toast[] = $state.raw([]);
	private timers = new Map<Toast, ReturnType<typeof setTimeout>>();

	/** Replaces the previous toast. One with undo is replaced only by another with undo. */
	show(text: string, undo?: Toast['undo']): void {
		const toast: Toast = undo ? { text, undo } : { text };
		this.shown.filter((old) => undo || !old.undo).forEach((old) => this.close(old));
		this.shown = [...this.shown, toast];
		this.release(toast);
	}

	/** Keeps the toast while it is pointed at or focused. */
	hold(toast: Toast): void {
		clearTimeout(this.timers.get(toast));
	}

	release(toast: Toast): void {
		this.hold(toast);
		this.timers.set(
			toast,
			setTimeout(() => this.close(toast), duration),
		);
	}

	close(toast: Toast): void {
		this.hold(toast);
		this.timers.delete(toast);
		this.shown = this.shown.filter((t) => t !== toast);
	}
}

export const toasts = new Toasts();
