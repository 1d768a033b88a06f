using System.Runtime.InteropServices;
using System.Text;

namespace Actors.Cli.Run;

/// <summary>What .NET lacks for the supervision of processes on Linux.</summary>
internal static unsafe partial class Native
{
    internal const int SigHup = 1;
    internal const int SigInt = 2;
    internal const int SigQuit = 3;
    internal const int SigKill = 9;
    internal const int SigUsr1 = 10;
    internal const int SigUsr2 = 12;
    internal const int SigPipe = 13;
    internal const int SigTerm = 15;
    internal const int SigCont = 18;
    internal const int SigTstp = 20;
    internal const int SigTtin = 21;
    internal const int SigTtou = 22;
    internal const int NotFound = 2;

    private const int Interrupted = 4;
    private const int BootTime = 7;
    private const int Absolute = 1;
    private const int SetFileFlags = 2;
    private const int CloseOnExec = 1;
    private const int SetSubreaper = 36;
    private const short SetSignalDefaults = 0x04;
    private const short SetSignalMask = 0x08;
    private const int FromKernel = 0x80;
    private const int SigChld = 17;
    private const long NanosecondsPerSecond = 1_000_000_000;

    /// <summary>The nanoseconds since the machine has started, including those in which it slept.</summary>
    internal static long Now
    {
        get
        {
            Timespec now;
            Check(clock_gettime(BootTime, &now));
            return (now.Seconds * NanosecondsPerSecond) + now.Nanoseconds;
        }
    }

    /// <summary>Returns when <see cref="Now"/> has passed a time. A sleep of the machine does not delay it.</summary>
    internal static void SleepUntil(long time)
    {
        var until = new Timespec { Seconds = (nint)(time / NanosecondsPerSecond), Nanoseconds = (nint)(time % NanosecondsPerSecond) };
        while (clock_nanosleep(BootTime, Absolute, &until, null) == Interrupted)
        {
        }
    }

    /// <summary>Makes this process the parent of all descendants that lose theirs, and lets it see how children end.</summary>
    internal static void AdoptOrphans()
    {
        Check(prctl(SetSubreaper, 1, 0, 0, 0));
        signal(SigChld, 0);
    }

    /// <summary>Starts a program with this process's environment and standard streams. Returns 0 or the error number.</summary>
    /// <param name="program">Its path, or its name in PATH.</param>
    /// <param name="arguments">All arguments, the program's name first, as bytes: not all of them have to be valid text.</param>
    /// <param name="blocked">The signals that it begins with blocked. All others are not, and SIGPIPE has its usual meaning again.</param>
    /// <param name="process">Its process id.</param>
    internal static int Spawn(byte[] program, IReadOnlyList<byte[]> arguments, int[] blocked, out int process)
    {
        // Larger than these types are in any C library.
        var attributes = stackalloc long[128];
        var mask = stackalloc long[16];
        var defaults = stackalloc long[16];
        Fill(mask, blocked);
        Fill(defaults, [SigPipe]);
        posix_spawnattr_init(attributes);
        posix_spawnattr_setflags(attributes, SetSignalDefaults | SetSignalMask);
        posix_spawnattr_setsigmask(attributes, mask);
        posix_spawnattr_setsigdefault(attributes, defaults);
        var vector = new nint[arguments.Count + 1];
        var pins = arguments.Select(argument => GCHandle.Alloc((byte[])[.. argument, 0], GCHandleType.Pinned)).ToList();
        try
        {
            for (var i = 0; i < pins.Count; i++) vector[i] = pins[i].AddrOfPinnedObject();
            fixed (nint* argv = vector)
            fixed (byte* path = (byte[])[.. program, 0])
            {
                int id;
                var error = posix_spawnp(&id, path, null, attributes, argv, *(nint**)NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "environ"));
                process = id;
                return error;
            }
        }
        finally
        {
            pins.ForEach(pin => pin.Free());
            posix_spawnattr_destroy(attributes);
        }
    }

    /// <summary>Waits until a child ends. Returns false if there is none left, and so no descendant either.</summary>
    /// <param name="process">The child.</param>
    /// <param name="signal">The signal that ended it, or 0.</param>
    /// <param name="code">Its exit code as a shell shows it: 128 + n for signal n.</param>
    internal static bool WaitForChild(out int process, out int signal, out int code)
    {
        int status;
        do process = waitpid(-1, &status, 0);
        while (process < 0 && Marshal.GetLastPInvokeError() == Interrupted);
        signal = status & 0x7f;
        code = signal == 0 ? (status >> 8) & 0xff : 128 + signal;
        return process > 0;
    }

    /// <summary>Whether this process has a blocked signal that the terminal sent to its whole process group. Takes that signal away.</summary>
    internal static bool TakeFromTerminal(int signal)
    {
        var set = stackalloc long[16];
        var info = stackalloc int[64];
        Timespec none = default;
        Fill(set, [signal]);
        return sigtimedwait(set, info, &none) == signal && info[2] == FromKernel;
    }

    /// <summary>Sends a signal. Returns false if the process belongs to another user.</summary>
    internal static bool Send(int process, int signal) => kill(process, signal) == 0 || Marshal.GetLastPInvokeError() != 1;

    /// <summary>Sets a variable for the programs that this process starts; null removes it.</summary>
    internal static void SetVariable(string name, string? value)
    {
        fixed (byte* key = Encoding.UTF8.GetBytes(name + '\0'))
        fixed (byte* text = Encoding.UTF8.GetBytes(value + '\0'))
        {
            Check(value is null ? unsetenv(key) : setenv(key, text, 1));
        }
    }

    /// <summary>Creates a file in memory that the programs inherit that this process starts.</summary>
    internal static nint CreateMemory(string name)
    {
        fixed (byte* text = Encoding.UTF8.GetBytes(name + '\0'))
        {
            return Check(memfd_create(text, 0));
        }
    }

    /// <summary>Keeps an inherited file from the programs that this process starts.</summary>
    internal static void KeepFromChildren(nint file) => Check(fcntl((int)file, SetFileFlags, CloseOnExec));

    /// <summary>Waits for events or an error of a file, on any Unix. Returns false if neither has come.</summary>
    internal static bool Poll(int file, short events, int milliseconds)
    {
        var polled = new PollFile { File = file, Events = events };
        return poll(&polled, 1, milliseconds) > 0;
    }

    private static void Fill(long* set, int[] signals)
    {
        sigemptyset(set);
        foreach (var signal in signals) sigaddset(set, signal);
    }

    private static int Check(int result)
        => result >= 0 ? result : throw new InvalidOperationException($"The system refused a call: {Marshal.GetLastPInvokeErrorMessage()}.");

    private struct PollFile
    {
        internal int File;
        internal short Events;
        internal short Result;
    }

    private struct Timespec
    {
        internal nint Seconds;
        internal nint Nanoseconds;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int clock_gettime(int clock, Timespec* time);

    [LibraryImport("libc")]
    private static partial int clock_nanosleep(int clock, int flags, Timespec* time, Timespec* left);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(int file, int command, int value);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int kill(int process, int signal);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int memfd_create(byte* name, uint flags);

    [LibraryImport("libc")]
    private static partial int poll(PollFile* files, nuint count, int milliseconds);

    [LibraryImport("libc")]
    private static partial int posix_spawnp(int* process, byte* program, void* actions, void* attributes, nint* arguments, nint* variables);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_init(void* attributes);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_destroy(void* attributes);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_setflags(void* attributes, short flags);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_setsigmask(void* attributes, void* signals);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_setsigdefault(void* attributes, void* signals);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int prctl(int option, nint a, nint b, nint c, nint d);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setenv(byte* name, byte* value, int overwrite);

    [LibraryImport("libc")]
    private static partial void sigaddset(void* set, int signal);

    [LibraryImport("libc")]
    private static partial void sigemptyset(void* set);

    [LibraryImport("libc")]
    private static partial nint signal(int signal, nint handler);

    [LibraryImport("libc")]
    private static partial int sigtimedwait(void* set, void* info, Timespec* time);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int unsetenv(byte* name);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int waitpid(int process, int* status, int options);
}
