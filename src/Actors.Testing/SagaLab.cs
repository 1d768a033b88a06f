using Actors.Testing.Lab;

namespace Actors.Testing;

/// <summary>
/// Tests a saga definition with its real entities and services. It repeats your test with a fault at each write and each call of the saga
/// and of its children, and skips the time in which the saga waits.
/// </summary>
/// <example>
/// <code>
/// await using var lab = await SagaLab.StartAsync(actors => actors.AddEntity&lt;Account&gt;().AddSaga&lt;Transfer&gt;());
/// await lab.VerifyAsync(async run =>
/// {
///     await OpenAccountsAsync(run.Client);
///     var transfer = await run.ExecuteAsync&lt;Transfer&gt;(new TransferInput("alice", "bob", 30));
///     Assert.Equal(transfer.Status == SagaStatus.Completed ? 30 : 0, await BalanceAsync(run.Client, "bob"));
/// });
/// </code>
/// </example>
public sealed class SagaLab : IAsyncDisposable
{
    private readonly LabNode _node;
    private bool _isVerifying;

    private SagaLab(LabNode node) => _node = node;

    /// <inheritdoc cref="ActorsTestHost.SagaWarnings"/>
    public IReadOnlyList<string> Warnings => _node.Host.SagaWarnings;

    /// <summary>Starts the lab's node, which keeps its state in memory.</summary>
    /// <param name="actors">Adds your entity types and saga definitions.</param>
    /// <param name="silo">Configures the rest of the silo, such as the services that steps call.</param>
    public static async Task<SagaLab> StartAsync(Action<ActorsBuilder>? actors = null, Action<ISiloBuilder>? silo = null)
        => new(await LabNode.StartAsync(actors, silo).ConfigureAwait(false));

    /// <summary>Runs a test without a fault, and then once for each fault at each write and call of that first run.</summary>
    /// <remarks>
    /// Each item of a loop adds about ten runs, so test with a short list. To make the saga wait for a lock, first take the lock with
    /// <c>run.Client.Locks.AcquireLeaseAsync</c>. The clock then jumps to the end of that lease. The signal of an <c>Until</c> is sent
    /// after the step's first refusal that is retried.
    /// </remarks>
    /// <param name="test">
    /// Prepares the entities, calls <see cref="SagaLabRun.ExecuteAsync{TDefinition}"/> once, and checks the effects. Each run starts without
    /// entities. Your own services keep their state.
    /// </param>
    /// <param name="faults">The kinds of faults. Default: all but cancellations.</param>
    /// <returns>The runs. The first one had no fault.</returns>
    /// <exception cref="SagaLabException">A check of the lab or of the test has failed. No more runs follow.</exception>
    public async Task<IReadOnlyList<SagaLabRun>> VerifyAsync(Func<SagaLabRun, Task> test, SagaFaults faults = SagaFaults.All)
    {
        ArgumentNullException.ThrowIfNull(test);
        if (Interlocked.Exchange(ref _isVerifying, true)) throw new InvalidOperationException("A lab runs one test at a time. Start a lab for each test.");
        try
        {
            var first = new Trial(_node, Fault.None, first: null);
            List<SagaLabRun> runs = [await RunAsync(test, first).ConfigureAwait(false)];
            foreach (var fault in Fault.List(faults, first))
            {
                runs.Add(await RunAsync(test, new Trial(_node, fault, first)).ConfigureAwait(false));
            }

            return runs;
        }
        finally
        {
            Volatile.Write(ref _isVerifying, false);
        }
    }

    /// <summary>Stops the node.</summary>
    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private async Task<SagaLabRun> RunAsync(Func<SagaLabRun, Task> test, Trial trial)
    {
        await _node.ResetAsync().ConfigureAwait(false);
        var run = new SagaLabRun(_node.Host, trial);
        try
        {
            await test(run).ConfigureAwait(false);

            // Throws if the test has forgotten the saga, which would prove nothing.
            _ = run.Saga;
            return run;
        }
        catch (Exception exception)
        {
            throw new SagaLabException(run.Fault, trial.Log.Lines, exception);
        }
    }
}
