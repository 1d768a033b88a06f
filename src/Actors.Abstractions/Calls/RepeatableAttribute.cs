namespace Actors;

/// <summary>
/// Declares that a method of a grain interface is safe to repeat. A call that a failover interrupts is then sent again, from silos and from
/// Orleans clients that have <c>ActorsClient</c>. Calls of other methods are never repeated.
/// </summary>
/// <remarks>
/// The method can run several times for one call, also after the caller has its answer. <see cref="RepeatableCall.RequestId"/> is the same
/// each time.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RepeatableAttribute : Attribute;
