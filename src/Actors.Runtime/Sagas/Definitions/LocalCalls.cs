using System.Text.Json;
using Actors.Records;

namespace Actors.Sagas.Definitions;

/// <summary>The event of a step with <c>emit</c>.</summary>
internal sealed class EventCall : JsonCall
{
    private readonly Func<SagaValues, string> _body = _ => "{}";

    internal EventCall(DefinitionPart step, PlaceholderScope scope)
        : base(scope)
    {
        Type = step.Require("emit").Name("event type");
        if (step["body"] is not { } body) return;
        if (body.Value.ValueKind != JsonValueKind.Object) throw body.Fault("The value must be an object.");
        _body = Templates.Json(body);
    }

    internal override string Kind => SagaCommand.EventKind;

    internal string Type { get; }

    internal override SagaCommand Make(SagaValues values) => SagaCommand.Emitting(Type, new JsonText(_body(values)));
}

/// <summary>The error of a step with <c>fail</c>.</summary>
internal sealed class FailCall : JsonCall
{
    private readonly Func<SagaValues, string>? _detail;

    internal FailCall(DefinitionPart step, PlaceholderScope scope)
        : base(scope)
    {
        Code = step.Require("fail").Name("code");
        if (step["detail"] is { } detail) _detail = Templates.Text(detail, PlaceholderUse.Text);
    }

    internal override string Kind => SagaCommand.FailKind;

    internal string Code { get; }

    internal override SagaCommand Make(SagaValues values)
    {
        // Errors are shown as they are, so none may quote a secret.
        if (Templates.Placeholders.Exists(placeholder => placeholder.IsSecret(values))) return SagaCommand.Failing(Code, detail: null);
        try
        {
            return SagaCommand.Failing(Code, _detail?.Invoke(values));
        }
        catch (DefinitionException exception)
        {
            // An optional reason that is missing must not change the code.
            return SagaCommand.Failing(Code, $"The saga has failed itself. Its message cannot be made. {exception.Message}");
        }
    }
}
