using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Actors.Commands;
using Actors.Outbound;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Sagas;

/// <summary>Sends the commands of steps whose target is not a grain: services outside of the cluster, and methods of the application.</summary>
internal sealed class SagaParticipants(OutboundCaller caller, IServiceScopeFactory services)
{
    private const int DetailLengthMax = 200;
    private const int KeyLengthMin = 8;

    internal Task<CommandReply> SendAsync(SagaCommand command, CommandCall call, CancellationToken cancellationToken)
        => command.Kind == SagaCommand.HttpKind ? RequestAsync(command, call, cancellationToken) : CallAsync(command, cancellationToken);

    /// <summary>A short key of ASCII characters, because services limit it: the id of a saga can have any characters.</summary>
    internal static string IdempotencyKey(string requestId) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(requestId)).AsSpan(0, 16));

    /// <summary>Adds the headers that say what the request belongs to.</summary>
    /// <param name="command">The request.</param>
    /// <param name="saga">The definition and the id.</param>
    /// <param name="step">The step.</param>
    /// <param name="undone">The request id of the step's command, if the request undoes it.</param>
    /// <param name="inDoubt">Whether it is unknown if the step was executed.</param>
    internal static SagaCommand Describe(SagaCommand command, string saga, SagaPlanStep step, string? undone, bool inDoubt)
    {
        var headers = (command.Headers ?? ImmutableDictionary<string, string>.Empty)
            .SetItem("Actors-Saga", string.Join('/', saga.Split('/').Select(Uri.EscapeDataString)))
            .SetItem("Actors-Step", step.Name);
        if (step.Class == SagaStepClass.Pivot) headers = headers.SetItem("Actors-Pivot", "true");
        if (undone is not null) headers = headers.SetItem("Actors-Undoes", IdempotencyKey(undone));
        return command with { Headers = inDoubt ? headers.SetItem("Actors-In-Doubt", "true") : headers };
    }

    /// <summary>What the response says about the command.</summary>
    private static CommandReply Read(OutboundReply reply, SagaCommand sent) => reply.Status switch
    {
        202 or 425 => Refuse(ActorsErrorCode.OutcomeUnknown, SagaErrorCodes.UnderWay, $"The service returned {reply.Status}: it still works on the request.", reply),
        >= 200 and < 300 => new CommandReply.Done(ToJson(reply.Text), Version: 0, Replayed: false),
        0 when reply.IsUnsent => Refuse(ActorsErrorCode.Unavailable, null, reply.Text, reply),
        0 => Refuse(ActorsErrorCode.OutcomeUnknown, SagaErrorCodes.CallFailed, reply.Text, reply),
        408 or 429 or >= 500 => Refuse(ActorsErrorCode.OutcomeUnknown, $"http-{reply.Status}", Explain(reply, sent), reply),
        _ => Refuse(reply.Status is 409 or 422 ? ActorsErrorCode.CommandRefused : ActorsErrorCode.NotAllowed, CodeOf(reply) ?? $"http-{reply.Status}", Explain(reply, sent), reply),
    };

    private async Task<CommandReply> RequestAsync(SagaCommand command, CommandCall call, CancellationToken cancellationToken)
    {
        var address = new Uri(command.Key);
        if (caller.CheckEncryption(address) is { } refusal) return new CommandReply.Refused(refusal);
        using var request = new HttpRequestMessage(HttpMethod.Parse(command.Name), address);
        if (command.Body.Length > 0) request.Content = new StringContent(SecretJson.Reveal(command.Body), Encoding.UTF8, "application/json");
        foreach (var (name, value) in command.Headers ?? []) request.Headers.TryAddWithoutValidation(name, value);
        request.Headers.Add("Idempotency-Key", IdempotencyKey(call.RequestId!));

        // The saga has a time limit of its own.
        var reply = await caller.SendAsync(request, Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
        return Read(reply, command);
    }

    /// <summary>Services like to quote the key or the card that they refuse, and errors are logged and shown to callers who may not read.</summary>
    private static string HideSecrets(string text, SagaCommand sent)
    {
        var keys = (sent.Headers ?? []).Where(header => !header.Key.StartsWith("Actors-", StringComparison.Ordinal))
            .SelectMany(header => header.Value.Split(' ')).Where(word => word.Length >= KeyLengthMin);
        var secrets = sent.Body.Length == 0 ? [] : SecretsOf(JsonElement.Parse(sent.Body, new JsonDocumentOptions { MaxDepth = int.MaxValue }), isSecret: false);
        return keys.Concat(secrets).Aggregate(text, (hidden, secret) => hidden.Replace(secret, SecretJson.Hidden, StringComparison.Ordinal));
    }

    private static IEnumerable<string> SecretsOf(JsonElement value, bool isSecret) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => SecretsOf(member.Value, isSecret || member.Name == SecretJson.Member)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(item => SecretsOf(item, isSecret)),
        _ => isSecret && value.ToString() is var text && text.Length >= SecretJson.Hidden.Length ? [text] : [],
    };

    /// <summary>The application's code must not run in the turn of the grain: if it blocks, the saga could not be cancelled.</summary>
    private Task<CommandReply> CallAsync(SagaCommand command, CancellationToken cancellationToken) => Task.Run<CommandReply>(
        async () =>
        {
            await using var scope = services.CreateAsyncScope();
            try
            {
                return new CommandReply.Done(await command.Method!(scope.ServiceProvider, cancellationToken).ConfigureAwait(false), Version: 0, Replayed: false);
            }
            catch (StepRefusedException refused)
            {
                return new CommandReply.Refused(new Refusal(ActorsErrorCode.CommandRefused, refused.Message) { Reason = refused.Code });
            }
        },
        cancellationToken);

    private static CommandReply.Refused Refuse(ActorsErrorCode code, string? reason, string detail, OutboundReply reply)
    {
        var refusal = new Refusal(code, detail) { Reason = reason };
        return new(reply.RetryAfter is { } after ? refusal.With("retryAfterSeconds", after.TotalSeconds.ToString(CultureInfo.InvariantCulture)) : refusal);
    }

    /// <summary>
    /// Returns the response as JSON that everyone can read, inside of the results of the saga. If it is not, it becomes a string, because it would make the saga
    /// unreadable, and every list that contains it.
    /// </summary>
    private static string ToJson(string text)
    {
        if (text.Length == 0) return "null";
        try
        {
            // Reading refuses repeated members, and writing refuses half a surrogate pair.
            if (JsonSerializer.Deserialize<JsonElement[]>($"[{text}]", ActorsJson.Options) is [var value]) return ActorsJson.Write(value);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or ArgumentException)
        {
            // It is no JSON.
        }

        return ActorsJson.Write(text);
    }

    private static string Explain(OutboundReply reply, SagaCommand sent)
    {
        var text = HideSecrets(MemberOf(reply, "detail") ?? reply.Text, sent);
        return $"The service returned {reply.Status}. {OutboundReply.Shorten(text, DetailLengthMax)}".TrimEnd();
    }

    private static string? CodeOf(OutboundReply reply) => MemberOf(reply, "code") is { } code && Names.ValidateType("code", code) is null ? code : null;

    /// <summary>A member of a problem document (RFC 9457).</summary>
    private static string? MemberOf(OutboundReply reply, string name)
    {
        using var document = JsonDocument.Parse(ToJson(reply.Text));
        return document.RootElement.ValueKind == JsonValueKind.Object && document.RootElement.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
            ? value.GetString()
            : null;
    }
}
