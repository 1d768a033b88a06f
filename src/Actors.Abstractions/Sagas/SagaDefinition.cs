using System.Reflection;

namespace Actors.Sagas;

/// <summary>The base of all saga definitions. Derive from <see cref="SagaDefinition{TInput}"/>.</summary>
public abstract class SagaDefinition
{
    private protected SagaDefinition()
    {
    }

    /// <summary>Builds and validates the steps. It does not throw: <see cref="SagaBlueprint.Faults"/> has what is wrong.</summary>
    public abstract SagaBlueprint ToBlueprint();

    /// <summary>The name in the definition's <see cref="SagaAttribute"/>.</summary>
    /// <exception cref="InvalidOperationException">The class has no <see cref="SagaAttribute"/>.</exception>
    public static string NameOf(Type definition) => AttributeOf(definition).Name;

    private protected static SagaAttribute AttributeOf(Type definition)
    {
        ArgumentNullException.ThrowIfNull(definition);
        return definition.GetCustomAttribute<SagaAttribute>() ?? throw new InvalidOperationException(
            $"'{definition.Name}' has no [Saga] attribute. Put one on the class, such as [Saga(\"place-order\")].");
    }
}

/// <summary>
/// The base of saga definitions. A saga is a list of steps, and each step sends a command to an entity. If a step fails, the steps before
/// it are undone:
/// <code>
/// [Saga("place-order")]
/// public sealed class PlaceOrder : SagaDefinition&lt;PlaceOrderInput&gt;
/// {
///     protected override void Build(SagaBuilder&lt;PlaceOrderInput&gt; saga) => saga
///         .Compensatable("reserve-stock", step => step
///             .Do&lt;Stock&gt;(x => x.Input.Sku, x => new Reserve(x.Input.OrderId, x.Input.Quantity))
///             .Undo&lt;Stock&gt;(x => x.Input.Sku, x => new Release(x.Input.OrderId)))
///         .Pivot("charge", step => step
///             .Do&lt;Payment&gt;(x => x.Input.OrderId, x => new Charge(x.Input.Total, x.Input.Card)));
/// }
///
/// public sealed record PlaceOrderInput(string OrderId, string Sku, int Quantity, decimal Total, string Card)
///     : ISagaInput&lt;PlaceOrder&gt;;
/// </code>
/// Register the class with <c>AddSaga&lt;PlaceOrder&gt;()</c>, and start a saga with <c>client.Sagas.StartAsync(id, input)</c>.
/// The lambdas may run any number of times, so they must have no side effects and must use only their argument and settings.
/// The constructor can ask for services that are not scoped, such as <c>IOptions&lt;T&gt;</c>. Only silos create the class.
/// </summary>
/// <remarks>
/// Each silo creates the class once. Running sagas use its current lambdas and settings, so an undo goes to the address that the settings
/// have when the undo is sent.
/// </remarks>
/// <typeparam name="TInput">
/// The input: a plain record that is sent and stored as JSON. A start with unknown or missing members is refused. Older and newer builds
/// may read the input of a running saga, so give new members a default value.
/// </typeparam>
public abstract class SagaDefinition<TInput> : SagaDefinition
    where TInput : class
{
    /// <summary>Adds the steps in the order in which they run.</summary>
    protected abstract void Build(SagaBuilder<TInput> saga);

    /// <inheritdoc/>
    public sealed override SagaBlueprint ToBlueprint()
    {
        var builder = new SagaBuilder<TInput>();
        Build(builder);
        return builder.ToBlueprint(AttributeOf(GetType()));
    }
}

/// <summary>Names a saga definition and its version.</summary>
/// <param name="name">1 to 100 characters of a-z, 0-9 and '-', beginning with a letter.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class SagaAttribute(string name) : Attribute
{
    /// <summary>The definition's name, as in <c>/v1/sagas/{definition}</c>.</summary>
    public string Name { get; } = name;

    /// <summary>
    /// The version of the steps, 1 or more. A running saga keeps the version that it was started with, so keep the class of an old version
    /// until its sagas have ended. New sagas start with the highest version. Default: 1.
    /// </summary>
    /// <remarks>
    /// Changing the signals of a <c>WaitForAny</c> needs a new version. Changing the timeout of a <c>Hold</c> does not, and neither does
    /// changing a step between <c>Do&lt;TService&gt;</c> and <c>DoGrain</c>, which also keeps the step's idempotency key.
    /// </remarks>
    public int Version { get; set; } = 1;

    /// <summary>
    /// Whether the class only continues the sagas that were started with exactly its steps. Use it if steps were changed without a new
    /// version, and sagas of both kinds exist: it can have the same name and version as the class with the new steps. Default: false.
    /// </summary>
    public bool Superseded { get; set; }

    /// <summary>
    /// How many days a saga is kept after it has ended. Until then a repeated start finds it. After that its id is free, and the same start
    /// begins a new saga. A stuck saga has not ended. 1 to 3,650, or 0 to keep sagas permanently. Default: 30.
    /// </summary>
    public int RetentionDays { get; set; } = 30;
}
