using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>Refuses the messages of one context that have copied the id of a new row before it was generated.</summary>
internal sealed class EarlyMessages(DbContext context)
{
    private readonly List<(OutboxMessage Message, UnsetValue Value)> _suspects = [];

    /// <summary>Each check reads all tracked rows. So equal values are checked once when they are added, and again by the save.</summary>
    private readonly HashSet<UnsetValue> _checked = [];

    /// <summary>Call it before a message is added. An interceptor can add one after the check of the save.</summary>
    /// <exception cref="InvalidOperationException">The message lacks an id.</exception>
    internal void Check(OutboxMessage message)
    {
        var keys = GeneratedKey.AllOf(context.Model);
        var values = UnsetValue.FindIn(message).FindAll(value => keys.Exists(key => key.IsNamedBy(value) || key.MayBe(value)));
        var suspects = values.ConvertAll(value => (message, value));
        if (!_checked.IsSupersetOf(values)) Require(suspects);
        _checked.UnionWith(values);
        _suspects.AddRange(suspects);
    }

    /// <summary>Call it before a save. A row can have been added after its message.</summary>
    /// <exception cref="InvalidOperationException">A message lacks an id.</exception>
    internal void CheckAll()
    {
        _checked.Clear();
        _suspects.RemoveAll(suspect => context.Entry(suspect.Message).State != EntityState.Added);
        if (_suspects.Count > 0) Require(_suspects);
    }

    private void Require(List<(OutboxMessage Message, UnsetValue Value)> suspects)
    {
        var rows = new NewRows(context);
        foreach (var (message, value) in suspects)
        {
            if (rows.FindKeyOf(value) is not { } key) continue;
            throw new InvalidOperationException(
                $"The outbox message for {message.Title} has a 0 or an empty GUID in {value.Description}, and was made before {key} was "
                + "generated. So it would never get that id. Begin a transaction, save the row, only then make and add the message, "
                + "save again, and commit. If the value means 'none', use null.");
        }
    }
}
