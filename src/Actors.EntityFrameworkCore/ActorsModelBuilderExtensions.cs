using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Adds the tables of Actors to a model, so that the application's own migrations create them.</summary>
public static class ActorsModelBuilderExtensions
{
    /// <summary>
    /// Adds the table <c>actors_outbox</c>, which has the messages that are not delivered yet, and <c>actors_receipts</c>, which
    /// <c>ExecuteOnceAsync</c> needs. SQL Server, MySQL and Oracle Database get only the first.
    /// </summary>
    /// <example>
    /// <code>
    /// protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
    /// </code>
    /// </example>
    public static ModelBuilder AddActors(this ModelBuilder modelBuilder)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        modelBuilder.Entity<OutboxMessage>().Property(message => message.MetadataJson).HasColumnName("metadata");
        modelBuilder.AddActorsOutbox();
        return Providers.Of(Providers.NameOf(modelBuilder)).LacksReceipts() ? modelBuilder : modelBuilder.AddActorsReceipts();
    }

    /// <summary>Adds the tables of <see cref="AddActors(ModelBuilder)"/> in a schema, as for several contexts in one database.</summary>
    /// <param name="modelBuilder">The model.</param>
    /// <param name="schema">The schema, or null for the default schema of the model.</param>
    /// <example>
    /// <code>
    /// protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors(schema: "identity");
    /// </code>
    /// </example>
    public static ModelBuilder AddActors(this ModelBuilder modelBuilder, string? schema)
    {
        if (schema is not null) ArgumentException.ThrowIfNullOrWhiteSpace(schema);
        foreach (var table in modelBuilder.AddActors().Model.GetEntityTypes().Where(IsActorsTable)) table.SetSchema(schema);
        return modelBuilder;
    }

    /// <summary>Returns whether a type is one of the tables of Actors, so that an audit or a loop over the model can skip it.</summary>
    /// <example>
    /// <code>
    /// var audited = context.ChangeTracker.Entries().Where(entry => !entry.Metadata.IsActorsTable());
    /// </code>
    /// </example>
    public static bool IsActorsTable(this IReadOnlyEntityType type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return type.ClrType == typeof(OutboxMessage) || type.ClrType == typeof(ActorsReceipt);
    }

    /// <summary>
    /// Adds only the table <c>actors_outbox</c>, without the column for an <see cref="Actors.ActorsContext"/>. Prefer
    /// <see cref="AddActors(ModelBuilder)"/>.
    /// </summary>
    /// <example>
    /// <code>
    /// protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActorsOutbox();
    /// </code>
    /// </example>
    public static ModelBuilder AddActorsOutbox(this ModelBuilder modelBuilder)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        var table = modelBuilder.Entity<OutboxMessage>().ToTable("actors_outbox");
        table.Property(message => message.Sequence).HasColumnName("sequence").ValueGeneratedOnAdd();
        table.Property(message => message.Id).HasColumnName("id").ValueGeneratedNever();
        table.Property(message => message.Follows).HasColumnName("follows");
        table.Property(message => message.Target).HasColumnName("target");
        table.Property(message => message.TypeNumber).HasColumnName("type");
        table.Property(message => message.Name).HasColumnName("name");
        table.Property(message => message.Body).HasColumnName("body");
        table.Property(message => message.Tags).HasColumnName("tags");
        table.Property(message => message.TraceParent).HasColumnName("trace_parent");
        table.Property(message => message.Since).HasColumnName("since");
        table.Property(message => message.DueAt).HasColumnName("due_at");
        table.Property(message => message.RetryAt).HasColumnName("retry_at");
        table.Property(message => message.Attempts).HasColumnName("attempts");
        table.Property(message => message.ErrorCode).HasColumnName("error_code");
        table.Property(message => message.ErrorDetail).HasColumnName("error_detail");
        OutboxColumns.Configure(table.Metadata, Providers.Of(Providers.NameOf(modelBuilder)));
        table.HasKey(message => message.Sequence);
        table.HasIndex(message => new { message.Target, message.Sequence });
        table.HasIndex(message => message.DueAt);

        // Not unique: an execution strategy inserts a message again if the reply to its commit was lost, and that save must not fail.
        table.HasIndex(message => message.Id);
        return modelBuilder;
    }

    /// <summary>
    /// Adds the table <c>actors_receipts</c>, which <c>ExecuteOnceAsync</c> needs. Leave it out if <c>SagaStep.PrepareAsync</c> creates it.
    /// </summary>
    /// <example>
    /// <code>
    /// protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActorsReceipts();
    /// </code>
    /// </example>
    /// <exception cref="ActorsSetupException">The context uses SQL Server, MySQL or Oracle Database.</exception>
    public static ModelBuilder AddActorsReceipts(this ModelBuilder modelBuilder)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        var provider = Providers.NameOf(modelBuilder);
        if (Providers.Of(provider).LacksReceipts())
        {
            throw new ActorsSetupException(
                $"Receipts and ExecuteOnceAsync need PostgreSQL or SQLite, but the context uses {provider}. "
                + "Remove AddActorsReceipts() from OnModelCreating. The outbox works without it.");
        }

        var table = modelBuilder.Entity<ActorsReceipt>().ToTable(Actors.Participant.ReceiptTable.Name);
        table.IndexerProperty<string>("id").HasColumnName("id").HasColumnType("text");
        table.IndexerProperty<int?>("status").HasColumnName("status");
        table.IndexerProperty<string>("response").HasColumnName("response").HasColumnType("text").IsRequired(false);
        table.IndexerProperty<long>("created_at").HasColumnName("created_at");
        table.HasKey("id");
        return modelBuilder;
    }
}
