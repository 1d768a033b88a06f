using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Actors.Tests.Support;

/// <summary>Polls for a state. Throws a <see cref="TimeoutException"/> that names the state if it is not reached in time.</summary>
public static class Eventually
{
    /// <summary>Long enough for a busy machine. Only a failing test waits this long.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Waits until the condition holds. The description completes "waiting until".</summary>
    public static Task HoldsAsync(
        Func<bool> condition,
        [CallerArgumentExpression(nameof(condition))] string description = "",
        TimeSpan? timeout = null)
        => HoldsAsync(() => Task.FromResult(condition()), description, timeout);

    /// <summary>Waits until the condition holds. The description completes "waiting until".</summary>
    public static Task HoldsAsync(
        Func<Task<bool>> condition,
        [CallerArgumentExpression(nameof(condition))] string description = "",
        TimeSpan? timeout = null)
        => ReadAsync(condition, holds => holds, description, timeout);

    /// <summary>Repeats a step, such as advancing a fake clock, until the condition holds.</summary>
    public static Task StepAsync(
        Func<bool> condition,
        Func<Task> step,
        [CallerArgumentExpression(nameof(condition))] string description = "")
        => StepAsync(() => Task.FromResult(condition()), step, description);

    /// <summary>Repeats a step, such as advancing a fake clock, until the condition holds.</summary>
    public static Task StepAsync(
        Func<Task<bool>> condition,
        Func<Task> step,
        [CallerArgumentExpression(nameof(condition))] string description = "")
    {
        return HoldsAsync(CheckOrStepAsync, description);

        async Task<bool> CheckOrStepAsync()
        {
            if (await condition()) return true;

            await step();
            return false;
        }
    }

    /// <summary>Reads a value until it meets the condition, and returns it. A timeout reports the last value.</summary>
    public static async Task<T> ReadAsync<T>(
        Func<Task<T>> read,
        Func<T, bool> condition,
        [CallerArgumentExpression(nameof(condition))] string description = "",
        TimeSpan? timeout = null)
    {
        var limit = timeout ?? DefaultTimeout;
        var failure = $"Timed out after {limit.TotalSeconds} s waiting until {description}.";
        var waited = Stopwatch.StartNew();
        while (true)
        {
            var reading = read();
            await ((Task)reading).WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!reading.IsCompleted) throw new TimeoutException($"{failure} The last read did not return.");

            var value = await reading;
            if (condition(value)) return value;
            if (waited.Elapsed >= limit) throw new TimeoutException($"{failure} Last value: {value}");

            // Short waits end promptly, and long ones leave the processor to the code under test.
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(waited.ElapsedMilliseconds / 10, 2, 50)));
        }
    }
}
