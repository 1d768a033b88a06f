using Actors.Participant;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Actors.EntityFrameworkCore;

/// <summary>The table of receipts, as the model of an application has it.</summary>
internal static class ReceiptModel
{
    private static readonly string[] OwnColumns = ["id", "status", "response", "created_at"];

    /// <summary>Returns the quoted name. A model can lack the table, if <c>SagaStep.PrepareAsync</c> creates it.</summary>
    internal static string TableOf(DbContext context)
        => Find(context) is { } type ? DatabaseAddress.TableOf(context, type) : ReceiptTable.Name;

    /// <summary>Returns an empty value for each required column that a loop of the application has added.</summary>
    internal static List<FixedColumn> FixedColumnsOf(DbContext context) =>
    [
        .. from property in AddedProperties(context)
           let literal = property.GetRelationalTypeMapping().GenerateSqlLiteral(EmptyValueOf(property))
           select new FixedColumn(DatabaseAddress.ColumnOf(context, Find(context)!, property.Name), literal),
    ];

    /// <summary>Returns the required properties that a loop of the application has added, and that nothing generates.</summary>
    internal static IEnumerable<IProperty> AddedProperties(DbContext context) =>
        from property in Find(context)?.GetProperties() ?? []
        where !OwnColumns.Contains(property.Name)
        where property is { IsNullable: false, ValueGenerated: ValueGenerated.Never }
        select property;

    internal static object? EmptyValueOf(IProperty property)
    {
        if (property.ClrType == typeof(string)) return "";
        if (property.ClrType == typeof(byte[])) return Array.Empty<byte>();
        return Activator.CreateInstance(Nullable.GetUnderlyingType(property.ClrType) ?? property.ClrType);
    }

    private static IEntityType? Find(DbContext context) => context.Model.FindEntityType(typeof(ActorsReceipt));
}
