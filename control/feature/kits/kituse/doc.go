// Package kituse has the rules between a kit and one installation: which names its links and campaigns get there, how
// a use is undone, and what stays behind when a kit is made. It must know neither HTTP nor the format of kits' files.
package kituse
