namespace Actors.Sagas;

/// <summary>Options of sagas. Section <c>Actors:Sagas</c>.</summary>
internal sealed class SagaOptions
{
    /// <summary>
    /// How long after a start or a take-over a sweeper checks whether a silo still executes the saga. A shorter lease resumes sagas sooner
    /// after a crash; a longer one causes fewer writes for long sagas. 1 s to 5 min. Default: 5 s.
    /// </summary>
    public TimeSpan Lease { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How many processes may end while they execute the same step. Then the saga is stuck, because the step itself may end them. 2 to
    /// 1,000. Default: 10.
    /// </summary>
    public int TakeOversMax { get; set; } = 10;

    /// <summary>How often a saga that waits for another build is checked. 1 s to 1 h. Default: 15 s.</summary>
    public TimeSpan WaitPeriod { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Values by name, such as API keys, that definitions in JSON send in headers with <c>{{secrets.NAME}}</c>. They are not stored, so they can be
    /// replaced while sagas run. Default: none.
    /// </summary>
    public IDictionary<string, string> Secrets { get; set; } = new Dictionary<string, string>();

    /// <summary>
    /// How many HTTP requests of one step a silo sends to a host at once, unless the step sets a limit. 1 to 10,000. Default: 64.
    /// </summary>
    public int ConcurrencyMax { get; set; } = 64;

    /// <summary>Hosts whose 409 or 422 always is a refusal, also after an attempt in doubt. Default: none.</summary>
    public IReadOnlyList<string> FinalConflictHosts { get; set; } = [];

    /// <summary>
    /// Makes generated idempotency keys from this secret and the saga's id and input, so that a saga which a restore has lost gets them
    /// again. It applies to new sagas that are kept for 100 days or more. At least 32 characters. Default: none, for random keys.
    /// </summary>
    public string? KeySecret { get; set; }
}
