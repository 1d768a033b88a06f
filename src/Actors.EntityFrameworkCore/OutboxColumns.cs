using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Makes the outbox's text columns keep any id and body, whatever conventions an application has for its strings. It overrides only what
/// would change a text. Existing migrations have all else, and EF Core refuses to migrate if the model differs.
/// </summary>
internal static class OutboxColumns
{
    /// <summary>A kind, a slash and a key.</summary>
    private const int TargetLengthMax = 700;

    /// <summary>Unlike no length, this also stops an application's loop that gives a length to all strings without one.</summary>
    private const int Unlimited = -1;

    /// <summary>Has what converters usually change: case, white space, accents, other scripts and markup.</summary>
    private const string Sample = " Aa  é e\u0301 山田 \U0001F600 <a>{\"&'/\\}\r\n ";

    internal static void Configure(IMutableEntityType table, Provider provider)
    {
        foreach (var column in table.GetProperties().Where(IsText))
        {
            var isTarget = column.Name == nameof(OutboxMessage.Target);
            column.SetMaxLength(isTarget ? TargetLengthMax : Unlimited);
            if (column.IsUnicode() is false) column.SetIsUnicode(true);
            if (column.IsFixedLength() is true) column.SetIsFixedLength(false);
            if (ChangesText(column.GetValueConverter())) RemoveConverter(column);

            switch (provider)
            {
                case Provider.SqlServer when IsStoredAsText(column):
                    column.SetColumnType(isTarget ? $"nvarchar({TargetLengthMax})" : "nvarchar(max)");
                    break;
                case Provider.MySql when IsStoredAsText(column):
                    ConfigureForMySql(column, isTarget);
                    break;
                case Provider.Postgres when IsPadded(column.GetColumnType()):
                    column.SetColumnType(null);
                    break;
            }
        }
    }

    /// <summary>Code after <c>AddActors</c> can change a column so that SQL Server would store '?' for a character.</summary>
    /// <exception cref="ActorsSetupException">A column would lose text.</exception>
    internal static void RequireFit(DbContext context)
    {
        if (Providers.Of(context) != Provider.SqlServer) return;

        foreach (var column in OutboxTable.RequireInModel(context).GetProperties().Where(IsText))
        {
            var mapping = column.GetRelationalTypeMapping();
            if (mapping.Converter is { } converter && converter.ProviderClrType != typeof(string)) continue;
            if (mapping.IsUnicode && mapping.StoreType.StartsWith("nvarchar", StringComparison.OrdinalIgnoreCase)) continue;

            var name = context.GetType().Name;
            throw new ActorsSetupException(
                $"{name} maps the outbox's column '{column.GetColumnName()}' to {mapping.StoreType}, but ids and bodies need nvarchar "
                + "with Unicode. Move modelBuilder.AddActors() to the end of OnModelCreating, and add a migration.");
        }
    }

    /// <summary>An application can have added shadow properties of its own.</summary>
    private static bool IsText(IReadOnlyProperty column) => column.ClrType == typeof(string) && !column.IsShadowProperty();

    private static bool IsStoredAsText(IReadOnlyProperty column)
        => (column.GetValueConverter()?.ProviderClrType ?? column.GetProviderClrType() ?? typeof(string)) == typeof(string);

    private static void ConfigureForMySql(IMutableProperty column, bool isTarget)
    {
        column.SetColumnType(isTarget ? $"varchar({TargetLengthMax})" : "longtext");

        // Oracle's provider takes the length -1 literally.
        if (!isTarget) column.SetMaxLength(null);

        // It also selects the character set. Only Oracle's provider reads this, so migrations that another one has made stay current.
        column.SetAnnotation("MySQL:Collation", "utf8mb4_bin");
    }

    private static bool IsPadded(string? type) => type?.Split('(')[0].Trim().ToLowerInvariant() is "char" or "character" or "nchar";

    /// <summary>A converter that keeps the text, as for encryption, must stay: messages in the table were written with it.</summary>
    private static bool ChangesText(ValueConverter? converter)
    {
        if (converter is null) return false;
        try
        {
            return converter.ConvertFromProvider(converter.ConvertToProvider(Sample)) is not Sample;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // It can lack its key in a design-time tool. If it also throws for a message, that save fails with its exception.
            return false;
        }
    }

    private static void RemoveConverter(IMutableProperty column)
    {
        column.SetValueConverter((Type?)null);
        column.SetValueConverter((ValueConverter?)null);
        column.SetProviderClrType(null);
    }
}
