namespace Actors.Sagas.Definitions;

/// <summary>The start of a child. Its definition is not looked up here: it can be added later, or be this one.</summary>
internal sealed class ChildCall : JsonCall
{
    private readonly Func<SagaValues, string> _input;

    internal ChildCall(DefinitionPart part, PlaceholderScope scope)
        : base(scope)
    {
        part.Allow("saga", "id", "input");
        Kind = SagaKeys.Kind(part.Require("saga").Name("saga name"));

        var id = part.Require("id");
        Key = Templates.Text(id, PlaceholderUse.Text);
        if (!Templates.Placeholders.Exists(placeholder => placeholder.TellsSagasApart))
        {
            throw id.Fault("The children of all sagas would have the same id. Use a value of the saga, such as '{{id}}'.");
        }

        if (scope.List is not null && !Templates.Placeholders.Exists(placeholder => placeholder.IsItem))
        {
            throw id.Fault("The children of all items would have the same id. Add '{{index}}' or a value of the item.");
        }

        _input = part["input"] is { } input ? Templates.Json(input) : _ => "{}";
    }

    internal override string Kind { get; }

    internal override SagaCommand Make(SagaValues values) => new(Kind, Key(values), "start", _input(values));
}
