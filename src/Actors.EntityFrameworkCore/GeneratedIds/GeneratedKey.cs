using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Actors.EntityFrameworkCore;

/// <summary>A key that EF Core or the database generates for the rows of one type. It recognizes its copies by their names.</summary>
internal sealed class GeneratedKey
{
    private static readonly ConditionalWeakTable<IModel, List<GeneratedKey>> OfModels = [];

    private readonly string[] _rowNames;
    private readonly Lazy<Regex> _inText;

    private GeneratedKey(IEntityType row, IProperty property)
    {
        (Row, Property) = (row, property);
        _rowNames = [.. row.GetAllBaseTypesInclusive().Select(type => type.ClrType.Name)];
        var names = string.Join('|', _rowNames.Select(Regex.Escape));
        _inText = new(() => new Regex($"(?<![a-z])({names})(s|_?id)?([-_/:=#]| #){UnsetValue.Pattern}", RegexOptions.IgnoreCase));
    }

    internal IEntityType Row { get; }

    internal IProperty Property { get; }

    private bool IsGuid => Property.ClrType == typeof(Guid) || Property.GetValueConverter()?.ProviderClrType == typeof(Guid);

    public override string ToString() => $"{Row.ClrType.Name}.{Property.Name}";

    internal static List<GeneratedKey> AllOf(IModel model) => OfModels.GetValue(model, static model =>
    [
        .. from row in model.GetEntityTypes()
           where !row.IsActorsTable()
           from property in row.FindPrimaryKey()?.Properties ?? []
           where property.ValueGenerated.HasFlag(ValueGenerated.OnAdd) && !property.IsShadowProperty()
           select new GeneratedKey(row, property),
    ]);

    /// <summary>Whether the value names this key: as the member "id" or "orderId", or in a text such as "orders/0".</summary>
    internal bool IsNamedBy(UnsetValue value)
    {
        if (!value.IsWhole) return _inText.Value.IsMatch(value.Text);
        if (value.IsEmptyGuid != IsGuid) return false;
        if (value.Place != ValuePlace.Json) return true;
        return value.Name.Equals(Property.Name, StringComparison.OrdinalIgnoreCase) || IsNamedWithRow(value);
    }

    /// <summary>Whether the value is the member "orderId" or "orderIds", the outer member "id", or all of a job's or saga's id.</summary>
    internal bool IsNamedExactlyBy(UnsetValue value)
    {
        if (!value.IsWhole || value.IsEmptyGuid != IsGuid) return false;
        if (value.Place == ValuePlace.OwnId) return true;
        if (value.IsOuter && value.Name.Equals(Property.Name, StringComparison.OrdinalIgnoreCase)) return true;
        return IsRowWith(value.Name.TrimEnd('s'), "Id") || IsRowWith(value.Name, Property.Name);
    }

    /// <summary>Whether the value is a member such as "orderId" or "firstOrderIds".</summary>
    internal bool IsNamedWithRow(UnsetValue value)
    {
        var name = value.Name.TrimEnd('s');
        return _rowNames.Any(row => EndsWith(row + Property.Name) || EndsWith(row + "Id"));

        bool EndsWith(string suffix) => name.EndsWith(suffix, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Whether the value is an id that may be this key: a member such as "purchaseId" or "order", or an id "mail-0".</summary>
    internal bool MayBe(UnsetValue value)
    {
        if (value.Place == ValuePlace.OwnId) return !value.Text.Any(character => character is >= '1' and <= '9');
        if (!value.IsWhole || value.IsEmptyGuid != IsGuid) return false;
        if (value.IsNamedLikeId || IsRowWith(value.Name, "Number")) return true;
        return !value.HasNamedIdsBeside && IsRowWith(value.Name, suffix: "");
    }

    /// <summary>Returns the types in which a result can have this key as that value: its own, a wider one, or text.</summary>
    internal Type[] TypesOfCopies(UnsetValue value)
    {
        if (value.IsEmptyGuid != IsGuid) return [];
        return Property.ClrType == typeof(int) ? [typeof(int), typeof(long), typeof(string)] : [Property.ClrType, typeof(string)];
    }

    private bool IsRowWith(string name, string suffix)
        => _rowNames.Any(row => name.Equals(row + suffix, StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether the row itself has another value with this name, such as "TenantId".</summary>
    internal bool HasOtherColumn(string name)
        => Row.GetProperties().Any(column => column != Property && column.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
