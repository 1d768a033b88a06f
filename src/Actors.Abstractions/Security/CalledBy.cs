namespace Actors.Security;

/// <summary>
/// Who causes what a grain does. The HTTP API sets it for each request, and Orleans passes it on with all calls that the request causes. Events and
/// leases keep the name. Services that connect as Orleans clients can set it themselves.
/// </summary>
/// <param name="Name">The name of the caller; null if it is the system itself, or somebody who need not show who they are.</param>
/// <param name="MayOperate">Whether the caller may act on what others hold. Default: false.</param>
public readonly record struct CalledBy(string? Name, bool MayOperate = false)
{
    // Plain values, because every build in the cluster must be able to read them.
    private const string NameKey = "actors-by";
    private const string MayOperateKey = "actors-may-operate";
    private const string HopsKey = "actors-hops";
    private const string WidthKey = "actors-width";
    private const string PathKey = "actors-path";

    /// <summary>Who causes the present call.</summary>
    public static CalledBy Current => RequestContext.Get(NameKey) is string name
        ? new CalledBy(name, RequestContext.Get(MayOperateKey) is true)
        {
            Hops = RequestContext.Get(HopsKey) as int? ?? 0,
            Width = RequestContext.Get(WidthKey) as int? ?? 0,
            Path = RequestContext.Get(PathKey) as string,
        }
        : default;

    /// <summary>The <see cref="Feed.FeedEvent.Hops"/> of the events that the call commits. Requires a <see cref="Name"/>.</summary>
    internal int Hops { get; init; }

    /// <summary>The product of the numbers of sends of the handlers that have led to this call; 0 if no handler has sent it.</summary>
    internal int Width { get; init; }

    /// <summary>Marks of the kinds of sends that have led to this call; null if no handler has sent it.</summary>
    internal string? Path { get; init; }

    /// <summary>A send adds a hop and a mark, which begins with a space. A subscription adds a hop, and drops the marks.</summary>
    internal bool HasPassedSubscription => Hops > Path.AsSpan().Count(' ');

    /// <summary>Makes this the cause of everything that the present async method calls from now on.</summary>
    public void Enter()
    {
        if (Name is null) RequestContext.Remove(NameKey);
        else RequestContext.Set(NameKey, Name);
        if (MayOperate) RequestContext.Set(MayOperateKey, true);
        else RequestContext.Remove(MayOperateKey);
        if (Hops > 0) RequestContext.Set(HopsKey, Hops);
        else RequestContext.Remove(HopsKey);
        if (Width > 0) RequestContext.Set(WidthKey, Width);
        else RequestContext.Remove(WidthKey);
        if (Path is not null) RequestContext.Set(PathKey, Path);
        else RequestContext.Remove(PathKey);
    }

    /// <summary>Whether the caller may use what somebody has made.</summary>
    /// <param name="maker">The name of who made it; null if they had none. Then all callers may use it.</param>
    public bool Owns(string? maker) => Name is null || maker is null || Name == maker || MayOperate;
}
