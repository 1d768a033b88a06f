using System.Runtime.InteropServices;
using Actors.Cli.Run;

namespace Actors.Cli.Input;

/// <summary>Looks at standard input on Linux without consuming it.</summary>
internal static unsafe partial class InputPipe
{
    private const int StandardInput = 0;
    private const int GetFileFlags = 1;
    private const short Readable = 1;
    private const uint SpliceNonBlocking = 2;
    private const int PeekWithoutWaiting = 0x42;

    /// <summary>False after <c>&lt;&amp;-</c>. The runtime then uses the number for a file of its own, which is closed on exec.</summary>
    internal static bool IsOpen => fcntl(StandardInput, GetFileFlags, 0) == 0;

    /// <summary>A shell does not keep the input that it has set up for one command, but a loop shares its own with every command.</summary>
    internal static InputOwner FindOwner()
    {
        try
        {
            var own = new FileInfo("/proc/self/fd/0").LinkTarget;
            var parent = $"/proc/{getppid()}/fd";
            if (own is null || own.StartsWith("socket:", StringComparison.Ordinal)) return InputOwner.Unknown;
            if (new FileInfo($"{parent}/0").LinkTarget == own) return InputOwner.Parent;

            // A program that has the other end may never close it.
            var parentWrites = Directory.EnumerateFileSystemEntries(parent).Any(file => new FileInfo(file).LinkTarget == own);
            return parentWrites ? InputOwner.Unknown : InputOwner.ThisCommand;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The parent belongs to another user, or is outside of the container.
            return InputOwner.Unknown;
        }
    }

    /// <summary>Waits for data or the end. Returns false if neither has come.</summary>
    internal static bool Wait(TimeSpan patience) => Native.Poll(StandardInput, Readable, (int)patience.TotalMilliseconds);

    /// <summary>Returns the first bytes that wait in a pipe or socket.</summary>
    internal static byte[] Peek(int length)
    {
        var head = new byte[length];
        fixed (byte* buffer = head)
        {
            var count = recv(StandardInput, buffer, (nuint)length, PeekWithoutWaiting);
            if (count < 0) count = CopyFromPipe(buffer, (nuint)length);
            return head[..(int)Math.Max(count, 0)];
        }
    }

    private static nint CopyFromPipe(byte* buffer, nuint length)
    {
        var ends = stackalloc int[2];
        if (pipe(ends) != 0) throw new IOException($"Cannot look at standard input: {Marshal.GetLastPInvokeErrorMessage()}.");

        var count = tee(StandardInput, ends[1], length, SpliceNonBlocking);
        if (count > 0) count = read(ends[0], buffer, length);
        close(ends[0]);
        close(ends[1]);
        return count;
    }

    [LibraryImport("libc")]
    private static partial void close(int file);

    [LibraryImport("libc")]
    private static partial int fcntl(int file, int command, int value);

    [LibraryImport("libc")]
    private static partial int getppid();

    [LibraryImport("libc", SetLastError = true)]
    private static partial int pipe(int* ends);

    [LibraryImport("libc")]
    private static partial nint read(int file, byte* buffer, nuint length);

    [LibraryImport("libc")]
    private static partial nint recv(int socket, byte* buffer, nuint length, int flags);

    [LibraryImport("libc")]
    private static partial nint tee(int from, int to, nuint length, uint flags);
}

/// <summary>For whom standard input was set up.</summary>
internal enum InputOwner
{
    Unknown = 0,
    ThisCommand = 1,
    Parent = 2,
}
