using System.Runtime.CompilerServices;
using Actors.Commands;

namespace Actors.Sagas;

/// <summary>
/// The name of a step with the type of its result. Declare it once, and use it to add the step and to read the result:
/// <code>
/// public static readonly StepResult&lt;decimal&gt; Quote = new("quote");
/// </code>
/// The compiler checks the type. A silo checks at its start that the step exists and comes before the lambdas that read it, if the handle
/// is a <c>static readonly</c> field.
/// </summary>
/// <remarks>
/// In a step with a handle, call <c>Do</c>, <c>DoGrain</c> or <c>DoSaga</c> before options such as <c>Timeout</c>. The result is stored as
/// JSON, where the items of a tuple are named <c>item1</c>, <c>item2</c> and so on, and an <c>object</c> is read as a <c>JsonElement</c>. A
/// field cannot have <c>[Secret]</c>, so keep a secret in a property. Replacing a step's name with a handle needs no new version.
/// </remarks>
/// <typeparam name="TResult">The reply of the step. For a loop, an array of the replies.</typeparam>
/// <param name="name">The name of the step.</param>
public class StepResult<TResult>(string name) : INamedResult
{
    /// <summary>The name, as it is stored and shown.</summary>
    public string Name { get; } = name ?? throw new ArgumentNullException(nameof(name));

    /// <inheritdoc/>
    public override string ToString() => Name;

    internal static string NameOf(StepResult<TResult> handle, [CallerArgumentExpression(nameof(handle))] string? parameter = null)
        => handle?.Name ?? throw new ArgumentNullException(parameter);
}

/// <summary>
/// The name of a signal with the type of its payload, which is a result once the saga has taken it. Use it to wait, to send and to read:
/// <code>
/// public static readonly SagaSignal&lt;Approval&gt; Approved = new("approval");
/// </code>
/// </summary>
/// <typeparam name="TPayload">The payload: a plain record that is sent as JSON.</typeparam>
/// <param name="name">The name of the signal.</param>
public sealed class SagaSignal<TPayload>(string name) : StepResult<TPayload>(name), ISignal
    where TPayload : class
{
    /// <inheritdoc/>
    public Type PayloadType => typeof(TPayload);
}

/// <summary>A <see cref="StepResult{TResult}"/> of any type.</summary>
internal interface INamedResult
{
    string Name { get; }
}
