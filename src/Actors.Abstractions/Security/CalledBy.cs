using Actors.Feed;

namespace Actors.Security;

/// <summary>
/// Who causes what a grain does. The HTTP API sets it for each request, and Orleans passes it on with all calls that the request causes. Events and
/// leases keep the name. Services that connect as Orleans clients can set it themselves.
/// </summary>
/// <param name="Name">The name of the caller; null if it is the system itself, or somebody who need not show who they are.</param>
/// <param name="MayOperate">Whether the caller may act on what others hold. Default: false.</param>
internal readonly record struct CalledBy(string? Name, bool MayOperate = false)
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
            Chain = new CausalChain(
                RequestContext.Get(HopsKey) as int? ?? 0, RequestContext.Get(WidthKey) as int? ?? 0, RequestContext.Get(PathKey) as string),
        }
        : default;

    /// <summary>The sends and subscriptions that have led to the call. Requires a <see cref="Name"/>.</summary>
    internal CausalChain Chain { get; init; }

    /// <summary>Makes this the cause of everything that the present async method calls from now on.</summary>
    public void Enter()
    {
        if (Name is null) RequestContext.Remove(NameKey);
        else RequestContext.Set(NameKey, Name);
        if (MayOperate) RequestContext.Set(MayOperateKey, true);
        else RequestContext.Remove(MayOperateKey);
        if (Chain.Hops > 0) RequestContext.Set(HopsKey, Chain.Hops);
        else RequestContext.Remove(HopsKey);
        if (Chain.Width > 0) RequestContext.Set(WidthKey, Chain.Width);
        else RequestContext.Remove(WidthKey);
        if (Chain.Path is not null) RequestContext.Set(PathKey, Chain.Path);
        else RequestContext.Remove(PathKey);
    }

    /// <summary>Whether the caller may use what somebody has made.</summary>
    /// <param name="maker">The name of who made it; null if they had none. Then all callers may use it.</param>
    public bool Owns(string? maker) => Name is null || maker is null || Name == maker || MayOperate;
}
