using Actors.Cli.Api;

namespace Actors.Cli.Run;

/// <summary>
/// Acquires a lock or role, starts the command and renews the lease, and stops the command with all its descendants before the lease ends.
/// The README says why that is safe.
/// </summary>
internal sealed class Keeper(KeeperLink link, IHold hold, RunOptions options)
{
    private static readonly TimeSpan MarginMax = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly TimeSpan _margin = options.Ttl / 5 < MarginMax ? options.Ttl / 5 : MarginMax;
    private long _deadline = KeeperLink.Never;
    private int _command;
    private int _signal;
    private volatile bool _lost;
    private bool _stopping;

    /// <summary>Runs the command, and returns the exit code for the user.</summary>
    internal int Run()
    {
        Native.AdoptOrphans();
        var stop = new CancellationTokenSource();
        new Thread(() => PassSignals(stop)) { IsBackground = true }.Start();
        try
        {
            if (!HoldAsync(stop.Token).GetAwaiter().GetResult()) return Leave(_signal > 0 ? 128 + _signal : ExitCodes.NotAcquired);
        }
        catch (ApiException refusal)
        {
            Messages.Write(refusal.Message);

            // The lock can be held nevertheless.
            return refusal.OutcomeUnknown ? Leave(ExitCodes.CannotRun) : ExitCodes.CannotRun;
        }

        new Thread(Guard) { IsBackground = true }.Start();
        if (Start() is { } failure) return Leave(failure);
        using var done = new CancellationTokenSource();
        var renewals = RenewAsync(done.Token);
        var result = 0;
        while (Native.WaitForChild(out var child, out _, out var code))
        {
            if (child != _command) continue;
            result = code;
            lock (_gate) _command = 0;

            // Whoever has noticed the loss stops the rest, and says why.
            if (_lost) continue;

            // What it has started and left behind must not run without the lock either.
            if (Descendants.Find() is { Count: > 0 } left && !_stopping) Stop($"The command has ended. Stopping what it left: {string.Join(", ", left)}.");
        }

        link.KillTime = KeeperLink.Never;
        done.Cancel();
        renewals.GetAwaiter().GetResult();
        return Leave(_lost ? ExitCodes.Lost : result);
    }

    private async Task<bool> HoldAsync(CancellationToken stop)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var waits = options.Wait != TimeSpan.Zero;
        if (waits && options.Wait is { } wait) patience.CancelAfter(wait);
        string? told = null;
        try
        {
            while (true)
            {
                try
                {
                    if (!await hold.AcquireAsync(waits, patience.Token).ConfigureAwait(false)) return false;

                    // The lease is counted from this renewal: the answer before may have waited for long.
                    if (await TryRenewAsync().ConfigureAwait(false)) return true;
                }
                catch (ApiException fault) when (fault.Retryable && waits)
                {
                    if (told != fault.Message) Messages.Write($"{fault.Message} Trying again.");
                    told = fault.Message;
                }

                await Task.Delay(TimeSpan.FromSeconds(1), patience.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            if (_signal == 0) Messages.Write($"The {hold.Name} was not acquired within {options.Wait?.TotalSeconds} seconds.");
            return false;
        }
    }

    /// <summary>Starts the command, unless a signal or the loss of the lock came before. Returns the exit code if it was not started.</summary>
    private int? Start()
    {
        foreach (var (name, value) in hold.Variables.Append(("ACTORS_URL", options.Url))) Native.SetVariable(name, value);
        lock (_gate)
        {
            if (_signal > 0) return 128 + _signal;
            if (_stopping) return ExitCodes.Lost;
            var error = Native.Spawn(options.Command[0], options.Command, [], out var command);
            _command = command;
            if (error == 0) return null;
            Messages.Write($"Cannot run '{System.Text.Encoding.UTF8.GetString(options.Command[0])}': {System.Runtime.InteropServices.Marshal.GetPInvokeErrorMessage(error)}.");
            return error == Native.NotFound ? ExitCodes.CommandNotFound : ExitCodes.CannotExecute;
        }
    }

    private async Task RenewAsync(CancellationToken done)
    {
        var period = options.Ttl / 3;
        for (var pause = period; ; pause = await TryRenewAsync().ConfigureAwait(false) ? period : period / 10)
        {
            await Task.Delay(pause, done).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (done.IsCancellationRequested) return;
        }
    }

    /// <summary>Renews once. Only an acknowledged renewal moves the deadline, to the TTL after it was sent.</summary>
    private async Task<bool> TryRenewAsync()
    {
        var sent = Native.Now;
        try
        {
            var reason = await hold.RenewAsync(options.Ttl / 3).ConfigureAwait(false);
            var deadline = sent + Nanoseconds(options.Ttl);
            Interlocked.Exchange(ref _deadline, deadline);
            link.KillTime = deadline - (Nanoseconds(_margin) / 2);
            if (reason is not null) Lose($"The {hold.Name} should be released: {reason}. Stopping the command.");
            return true;
        }
        catch (HoldEndedException ended)
        {
            _lost = true;
            Descendants.Kill();
            Lose($"The {hold.Name} was lost. {ended.Message} The command was killed.");
            return true;
        }
        catch (ApiException)
        {
            // The outcome is unknown, so the deadline stays. The next attempt follows soon.
            return false;
        }
    }

    /// <summary>Keeps the deadline, with a thread of its own: nothing that the process does otherwise can delay it.</summary>
    private void Guard()
    {
        Descendants.Prepare();
        SleepUntil(_margin + options.Grace);
        Lose($"The {hold.Name} could not be renewed in time. Stopping the command.");
        SleepUntil(_margin);
        Descendants.Kill();

        void SleepUntil(TimeSpan before)
        {
            while (Interlocked.Read(ref _deadline) - Nanoseconds(before) is var time && Native.Now < time) Native.SleepUntil(time);
        }
    }

    private void Lose(string message)
    {
        _lost = true;
        Stop(message);
    }

    /// <summary>SIGTERM to all descendants, and SIGKILL after the grace period.</summary>
    private void Stop(string message)
    {
        lock (_gate)
        {
            if (_stopping) return;
            _stopping = true;
        }

        Descendants.Signal(Native.SigTerm);

        // A suspended process does not see the signal otherwise.
        Descendants.Signal(Native.SigCont);
        Messages.Queue(message);
        new Thread(() =>
        {
            Thread.Sleep(options.Grace);
            Descendants.Kill();
        })
        { IsBackground = true }.Start();
    }

    private void PassSignals(CancellationTokenSource stop)
    {
        while (link.Next() is { } signal)
        {
            // The terminal sends signals to the whole process group. The command has this one already.
            var passed = Native.TakeFromTerminal(signal);
            lock (_gate)
            {
                if (_command > 0 && !passed) Native.Send(_command, signal);
                if (_command > 0) continue;
                _signal = signal;
            }

            stop.Cancel();
        }

        // The launcher was killed. The lock is still held, so the command can end in order.
        _signal = Native.SigKill;
        stop.Cancel();
        Stop("The process that started the command was killed. Stopping the command.");
    }

    /// <summary>Releases the lock, also if it was only asked for.</summary>
    private int Leave(int result)
    {
        try
        {
            hold.ReleaseAsync().GetAwaiter().GetResult();
        }
        catch (ApiException fault)
        {
            Messages.Write($"The {hold.Name} was not released, and will expire. {fault.Message}");
        }

        Messages.Flush();
        return result;
    }

    private static long Nanoseconds(TimeSpan time) => time.Ticks * TimeSpan.NanosecondsPerTick;
}
