namespace Actors.Benchmarks.Sagas;

/// <summary>One way to run sagas of three steps.</summary>
internal interface ISagaSide
{
    string Name { get; }

    /// <summary>Starts a saga, and returns when its end is durable.</summary>
    Task RunAsync(string id, Job job);

    /// <summary>How many steps the participants have executed, as the database says.</summary>
    Task<long> CountStepsAsync(CancellationToken cancellationToken);

    /// <summary>A side that polls must not take processor time during the turns of the others.</summary>
    void SetActive(bool active)
    {
    }
}
