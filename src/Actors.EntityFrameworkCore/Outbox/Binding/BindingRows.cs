using System.Data.Common;
using System.Text.Json;
using Actors.Cluster;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Actors.EntityFrameworkCore;

/// <summary>Reads and writes the rows of an outbox's table that name its store. They are never due, so no courier reads them.</summary>
internal sealed class BindingRows(OutboxDatabase database)
{
    private const string Target = "store";

    private static readonly StoreIdentity Unreadable = new("?", "its row is damaged", IsProvisional: false);

    private readonly DatabaseRows _rows = new(database);

    internal async Task<List<BindingRow>> ReadAsync()
    {
        var found = await _rows.ReadAsync(
            rows => rows.Where(row => row.Target == Target).Select(row => new { row.Id, row.Body }),
            CancellationToken.None).ConfigureAwait(false);
        return found.ConvertAll(row => new BindingRow(row.Id, Parse(row.Body)));
    }

    internal Task DeleteAsync(Guid id) => _rows.DeleteAsync(rows => rows.Where(row => row.Id == id), CancellationToken.None);

    /// <summary>Bypasses SaveChanges, because an application's audit can need a request.</summary>
    internal Task InsertAsync(BindingRow binding)
    {
        var row = new OutboxMessage
        {
            Id = binding.Id,
            Target = Target,
            Type = MessageType.StoreBinding,
            Body = JsonSerializer.Serialize(binding.Store, JsonSerializerOptions.Web),
            Since = OutboxMessage.Never,
            DueAt = OutboxMessage.Never,
        };
        return database.UseOpenAsync(ExecuteAsync, CancellationToken.None);

        async Task<int> ExecuteAsync(DbContext context, DbConnection connection, CancellationToken token)
        {
            await using var command = connection.CreateCommand();
            command.CommandText = WriteInsert(context, row);
            return await command.ExecuteNonQueryAsync(token).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the SQL with which an operator releases the table. A converter can have changed every column with a text.</summary>
    internal Task<string> WriteReleaseAsync() => database.QueryAsync(
        (context, _) =>
        {
            var type = OutboxTable.RequireInModel(context);
            var column = DatabaseAddress.ColumnOf(context, type, nameof(OutboxMessage.TypeNumber));
            return Task.FromResult($"DELETE FROM {DatabaseAddress.TableOf(context, type)} WHERE {column} = {MessageType.StoreBinding:D}");
        },
        CancellationToken.None);

    private static string WriteInsert(DbContext context, OutboxMessage row)
    {
        var type = OutboxTable.RequireInModel(context);
        var written = type.GetProperties().Where(NeedsValue).ToList();
        var columns = written.Select(property => DatabaseAddress.ColumnOf(context, type, property.Name));
        var values = written.Select(property => property.GetRelationalTypeMapping().GenerateSqlLiteral(ValueOf(property)));
        return $"INSERT INTO {DatabaseAddress.TableOf(context, type)} ({string.Join(", ", columns)}) VALUES ({string.Join(", ", values)})";

        object? ValueOf(IProperty property)
            => property.IsShadowProperty() ? ReceiptModel.EmptyValueOf(property) : context.Entry(row).Property(property).CurrentValue;
    }

    /// <summary>A loop of the application can have added columns.</summary>
    private static bool NeedsValue(IProperty property) => property.IsShadowProperty()
        ? property is { IsNullable: false, ValueGenerated: ValueGenerated.Never }
        : !property.IsPrimaryKey();

    private static StoreIdentity Parse(string body)
    {
        try
        {
            return JsonSerializer.Deserialize<StoreIdentity>(body, JsonSerializerOptions.Web) is { Id: not null } read ? read : Unreadable;
        }
        catch (JsonException)
        {
            return Unreadable;
        }
    }
}

/// <summary>A row that binds its table to a store.</summary>
internal sealed record BindingRow(Guid Id, StoreIdentity Store);
