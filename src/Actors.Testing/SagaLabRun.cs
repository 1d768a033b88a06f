using Actors.Contracts;
using Actors.Sagas;
using Actors.Testing.Lab;

namespace Actors.Testing;

/// <summary>One run of a test in a <see cref="SagaLab"/>: one saga with its children, and at most one fault.</summary>
public sealed class SagaLabRun
{
    private readonly ActorsTestHost _host;
    private readonly Trial _trial;
    private Task<SagaDescription>? _execution;

    internal SagaLabRun(ActorsTestHost host, Trial trial) => (_host, _trial) = (host, trial);

    /// <summary>The id of the saga. No other run has it, so use it to tell the runs apart in services that keep their state.</summary>
    public string Id { get; } = $"lab-{Guid.NewGuid():N}";

    /// <summary>What goes wrong in the run, such as "the silo is killed after the call of 'charge'".</summary>
    public string Fault => _trial.Fault.ToString();

    /// <summary>Prepares and reads entities. Its calls have no faults.</summary>
    public ActorsClient Client => _host.Client;

    /// <summary>The node's services. They are the same in all runs.</summary>
    public IServiceProvider Services => _host.Services;

    /// <summary>The saga as it has ended.</summary>
    /// <exception cref="InvalidOperationException">It has not been executed.</exception>
    public SagaDescription Saga => _execution is { IsCompletedSuccessfully: true }
        ? _execution.Result
        : throw new InvalidOperationException("The run has not executed a saga. Await run.ExecuteAsync in the test.");

    /// <summary>Executes the saga to its end with the run's fault, and checks its calls and their replies.</summary>
    /// <param name="input">The input, of the definition's input type.</param>
    /// <param name="signals">
    /// Each is sent when the saga waits for it. Other waits time out. A child's signal has the child's step before its name, such as
    /// "payment/approval" or "lines[0]/choice".
    /// </param>
    /// <returns>The saga, completed or compensated. One that otherwise completes is compensated if a step before the pivot never replies.</returns>
    public Task<SagaDescription> ExecuteAsync<TDefinition>(object input, params (string Name, object Payload)[] signals)
        where TDefinition : SagaDefinition
        => ExecuteAsync(SagaDefinition.NameOf(typeof(TDefinition)), input, signals);

    /// <summary>Executes a saga whose definition class is not available; see <see cref="ExecuteAsync{TDefinition}"/>.</summary>
    /// <param name="definition">The definition's name.</param>
    /// <param name="input">The input, which is sent as JSON.</param>
    /// <param name="signals">Each is sent when the saga waits for it. Other waits time out.</param>
    public Task<SagaDescription> ExecuteAsync(string definition, object input, params (string Name, object Payload)[] signals)
    {
        ArgumentNullException.ThrowIfNull(input);
        ArgumentNullException.ThrowIfNull(signals);
        if (_execution is not null) throw new InvalidOperationException("A run executes one saga. Start other sagas with run.Client.");
        return _execution = _trial.ExecuteAsync(
            Client.Sagas.Get(definition, Id),
            new StartSaga { Input = ActorsJson.WriteRequest(input) },
            [.. signals.Select(signal => new SignalSaga(signal.Name, SagaJson.WriteSignal(signal.Payload)))]);
    }
}
