namespace Actors.Entities;

/// <summary>A command was refused. Nothing was changed, except what the handler recorded with its refusal.</summary>
public sealed class EntityRefusedException : ActorsException
{
    /// <summary>Creates the exception.</summary>
    public EntityRefusedException(string type, string id, Refusal refusal)
        : base(refusal)
    {
        Type = type;
        Id = id;
        RefusedBy = $"{EntityAttribute.KindOf(type)}/{id}";
    }

    /// <summary>The entity type.</summary>
    public string Type { get; }

    /// <summary>The entity's id.</summary>
    public string Id { get; }

    /// <summary>
    /// The handler's own code, such as "out-of-stock", if <see cref="ActorsException.Code"/> is
    /// <see cref="ActorsErrorCode.CommandRefused"/>; otherwise null.
    /// </summary>
    public string? Reason => Refusal.Reason;
}
