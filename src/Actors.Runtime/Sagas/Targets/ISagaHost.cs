using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>What the execution of a saga needs from its grain.</summary>
internal interface ISagaHost
{
    /// <summary>The current process, as it is stored in <see cref="SagaState.Driver"/>.</summary>
    string Process { get; }

    /// <summary>Whether a process has ended, as far as the cluster knows.</summary>
    bool HasEnded(string process);

    /// <summary>Sends the command of a step to its target.</summary>
    Task<CommandReply> SendAsync(SagaCommand command, CommandCall call, CancellationToken cancellationToken);

    /// <summary>Returns a random number from 0 to 1, which shortens the next delay.</summary>
    double NextJitter() => Random.Shared.NextDouble();

    /// <summary>Ends the activation when it is idle.</summary>
    void Deactivate();
}
