using System.Globalization;
using System.Text.Json;
using Actors.Commands;
using Actors.Contracts;

namespace Actors.Sagas;

/// <summary>The lambdas of a step or of its undo, in one form for every kind of target.</summary>
/// <param name="Target">The <see cref="SagaCommand.Kind"/>.</param>
/// <param name="Key">Returns the <see cref="SagaCommand.Key"/>.</param>
/// <param name="Command">Makes the command.</param>
internal sealed record StepCommand<TInput>(
    string Target, Func<SagaContext<TInput>, string> Key, Func<SagaContext<TInput>, SagaCommand> Command)
    where TInput : class
{
    /// <summary>The application's lambda that makes the command to an entity; null for other targets.</summary>
    internal Delegate? Make { get; private init; }

    /// <summary>The service or grain whose method is called; null for other targets.</summary>
    internal MethodTarget? Callee { get; private init; }

    internal static StepCommand<TInput> Of<TTarget>(Func<SagaContext<TInput>, string> key, Func<SagaContext<TInput>, object> command)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(command);
        var target = TargetAttribute.KindOf(typeof(TTarget));
        return new StepCommand<TInput>(target, key, context =>
        {
            var made = command(context);
            return new SagaCommand(target, key(context), WireNames.Of(made.GetType()), RequestJson.WriteFor(target, made));
        })
        { Make = command };
    }

    internal static StepCommand<TInput> Of(Func<SagaContext<TInput>, HttpCommand> command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return new StepCommand<TInput>(SagaCommand.HttpKind, context => command(context).Address, context =>
        {
            var made = command(context);
            if (HttpCommandRules.Validate(made).FirstOrDefault() is { } fault) throw new InvalidOperationException(fault);

            var body = made.Body is null ? "" : Write(made.Body);
            if (made.IsForm && !body.StartsWith('{')) throw new InvalidOperationException("The body of a form must be an object.");

            return new SagaCommand(SagaCommand.HttpKind, made.Address, made.Method, body) { Headers = made.Headers, Http = made };
        });
    }

    internal static StepCommand<TInput> Of<TService, TResult>(Func<TService, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
        => Calling(MethodTarget.OfService(typeof(TService)), _ => "", method);

    internal static StepCommand<TInput> OfGrain<TGrain, TKey, TResult>(
        Func<SagaContext<TInput>, TKey> key, Func<TGrain, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
    {
        ArgumentNullException.ThrowIfNull(key);
        var grain = MethodTarget.OfGrain(typeof(TGrain), typeof(TKey));
        return Calling(grain, context => Convert.ToString(key(context), CultureInfo.InvariantCulture) ?? "", method);
    }

    internal static StepCommand<TInput> OfChild<TSaga>(
        Func<SagaContext<TInput>, string> id, Func<SagaContext<TInput>, ISagaInput<TSaga>> input)
        where TSaga : SagaDefinition
    {
        ArgumentNullException.ThrowIfNull(id);
        ArgumentNullException.ThrowIfNull(input);
        var kind = SagaKeys.Kind(SagaDefinition.NameOf(typeof(TSaga)));
        return new StepCommand<TInput>(kind, id, Start);

        SagaCommand Start(SagaContext<TInput> context) => new(kind, id(context), "start", RequestJson.WriteChecked(input(context)));
    }

    internal static StepCommand<TInput> OfLock(Func<SagaContext<TInput>, string> name)
        => new(SagaCommand.LockKind, name, context => new SagaCommand(SagaCommand.LockKind, name(context), "claim", ""));

    internal static Func<TService, SagaContext<TInput>, CancellationToken, Task<object?>> WithoutResult<TService>(
        Func<TService, SagaContext<TInput>, CancellationToken, Task> method)
    {
        ArgumentNullException.ThrowIfNull(method);
        return async (service, context, cancellationToken) =>
        {
            await method(service, context, cancellationToken).ConfigureAwait(false);
            return null;
        };
    }

    internal static StepCommand<TInput> Waiting(string kind)
        => new(kind, _ => "", _ => throw new InvalidOperationException("A step that waits has no command."));

    private static StepCommand<TInput> Calling<TTarget, TResult>(
        MethodTarget callee,
        Func<SagaContext<TInput>, string> keyOf,
        Func<TTarget, SagaContext<TInput>, CancellationToken, Task<TResult>> method)
    {
        ArgumentNullException.ThrowIfNull(method);
        return new StepCommand<TInput>(SagaCommand.MethodKind, keyOf, context =>
        {
            var key = keyOf(context);
            if (callee.ValidateKey(key) is { } wrong) throw new InvalidOperationException(wrong.Detail);

            async Task<WrittenValue> InvokeAsync(IServiceProvider services, StepInvocation? invocation, CancellationToken cancellationToken)
            {
                var target = (TTarget)callee.Resolve(services, key);
                var result = await method(target, context.During(invocation), cancellationToken).ConfigureAwait(false);
                return SagaJson.Of(typeof(TResult)).Write(result);
            }

            return new SagaCommand(SagaCommand.MethodKind, key, "", "")
            {
                Method = async (services, cancellationToken)
                    => (await InvokeAsync(services, invocation: null, cancellationToken).ConfigureAwait(false)).Text,
                Invoke = InvokeAsync,
                Callee = callee.Type,
            };
        })
        { Callee = callee };
    }

    private static string Write(object value) => JsonSerializer.Serialize(value, value.GetType(), ActorsJson.Options);
}
