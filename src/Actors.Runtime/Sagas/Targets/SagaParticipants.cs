using System.Text;
using Actors.Attempts;
using Actors.Commands;
using Actors.Contracts;
using Actors.Outbound;
using Actors.Records;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Sagas.Targets;

/// <summary>Sends the commands of steps that call services outside of the cluster, or methods of the application.</summary>
internal sealed class SagaParticipants(
    OutboundCaller caller, SagaLimits limits, IOptions<SagaOptions> options, IServiceScopeFactory services)
{
    internal SagaLimits Limits => limits;

    internal Task<CommandReply> SendAsync(SagaCommand command, CancellationToken cancellationToken)
        => command.Kind == SagaCommand.HttpKind ? RequestAsync(command, cancellationToken) : CallAsync(command, cancellationToken);

    private async Task<CommandReply> RequestAsync(SagaCommand command, CancellationToken cancellationToken)
    {
        // The slot is released on the grain's scheduler. Otherwise large replies would pile up while the grain waits for a thread.
        using var slot = limits.LargeBodySlotOf(command.Attempt!.Destination);
        return await ExchangeAsync(command, slot, cancellationToken).ConfigureAwait(true);
    }

    private async Task<CommandReply> ExchangeAsync(SagaCommand command, LargeBodySlot slot, CancellationToken cancellationToken)
    {
        var address = new Uri(command.Key);
        if (caller.CheckEncryption(address) is { } refusal) return new CommandReply.Refused(refusal);

        var attempt = command.Attempt!;
        var breaker = limits.BreakerOf(attempt.Destination);
        if (breaker.Enter(out var entered, yields: attempt.IsRetry) is { } pause && !attempt.IsForced)
        {
            // The text is stored, and is still shown when the time has passed or the saga is paused. So it names no time.
            var detail = $"{address.Authority} is unavailable for this step.";
            return ServiceReply.Refuse(new Refusal(ActorsErrorCode.Unavailable, detail) { Reason = SagaErrorCodes.HeldBack }, pause);
        }

        using var request = new HttpRequestMessage(HttpMethod.Parse(command.Name), address) { Content = ContentOf(command) };
        foreach (var (name, value) in command.Headers ?? []) request.Headers.TryAddWithoutValidation(name, value);
        request.Headers.TryAddWithoutValidation(command.Http!.KeyHeader, attempt.IdempotencyKey);
        var reply = await caller.SendWithSlotAsync(request, attempt.Timeout, slot, cancellationToken).ConfigureAwait(false);

        // A service that refuses connections does not open the breaker. Calls cost it nothing, and its sagas must be able to use up their
        // attempts.
        var isStruggling = !reply.IsUnsent && (reply.IsOutage || reply.Fault == OutboundFault.TimedOut);
        if (isStruggling) breaker.Fail(entered, reply.RetryAfter, attempt.IsRetry);
        else breaker.Succeed(entered);

        return new ServiceReply(reply, command, options.Value).Read();
    }

    private static async Task<CommandReply> InvokeAsync(SagaCommand command, IServiceProvider scope, CancellationToken cancellationToken)
    {
        WrittenValue result = default!;
        var unsaved = await WorkMethods.RunAsync(scope, command.Callee!, command.Key.Length > 0, "step", CallMethodAsync, cancellationToken)
            .ConfigureAwait(false);

        // Another attempt would only repeat its effects.
        if (unsaved is not null) return AskOperator(SagaErrorCodes.CallFailed, unsaved);
        if (result.FieldFault is not { } fault) return new CommandReply.Done(result.Text, Version: 0, Replayed: false);
        return AskOperator(
            SagaErrorCodes.UnreadableReply,
            $"The method is done, but JSON cannot write a public field of its result ({fault.GetType().Name}). Give that field a converter "
            + "or [JsonIgnore], or return a record of your own. Then retry the step, or mark it as done.");

        async Task CallMethodAsync() => result = await command.Invoke!(scope, command.Invocation, cancellationToken).ConfigureAwait(false);
    }

    private static CommandReply.Refused AskOperator(string code, string detail)
        => new(new Refusal(ActorsErrorCode.OutcomeUnknown, detail) { Reason = code }.With(ServiceReply.NeedsOperatorFact, "true"));

    private static HttpContent? ContentOf(SagaCommand command)
    {
        if (command.Body.Length == 0) return null;

        var json = SecretJson.Reveal(command.Body);
        return command.Http!.IsForm ? FormBody.Create(json) : new StringContent(json, Encoding.UTF8, "application/json");
    }

    /// <summary>
    /// Calls a step's method on the thread pool. On the grain's scheduler, a method that blocks would keep the saga from being cancelled.
    /// </summary>
    private Task<CommandReply> CallAsync(SagaCommand command, CancellationToken cancellationToken) => Task.Run<CommandReply>(
        async () =>
        {
            await using var scope = services.CreateAsyncScope();
            try
            {
                return await InvokeAsync(command, scope.ServiceProvider, cancellationToken).ConfigureAwait(false);
            }
            catch (StepRefusedException refused)
            {
                return new CommandReply.Refused(new Refusal(ActorsErrorCode.CommandRefused, refused.Message) { Reason = refused.Code });
            }
            catch (Exception exception) when (command.Key.Length > 0 && exception is (TimeoutException or OrleansException))
            {
                throw StepMethodException.OfGrain(exception);
            }
            catch (Exception exception) when (exception is TimeoutException or RecordFaultException)
            {
                throw StepMethodException.OfService(exception);
            }
        },
        cancellationToken);
}
