using Microsoft.EntityFrameworkCore;

namespace Actors.Tests.EntityFramework;

/// <summary>The tables as 0.5.0 has added them to a model, and so to the migrations of applications. Never change this.</summary>
internal static class ReleasedModel
{
    internal static void AddOutbox(ModelBuilder model)
    {
        var table = model.SharedTypeEntity<Dictionary<string, object>>("Actors.EntityFrameworkCore.OutboxMessage").ToTable("actors_outbox");
        table.IndexerProperty<long>("Sequence").HasColumnName("sequence").ValueGeneratedOnAdd();
        table.IndexerProperty<Guid>("Id").HasColumnName("id").ValueGeneratedNever();
        table.IndexerProperty<Guid?>("Follows").HasColumnName("follows");
        table.IndexerProperty<string>("Target").HasColumnName("target").IsRequired().HasMaxLength(700);
        table.IndexerProperty<int>("Type").HasColumnName("type");
        table.IndexerProperty<string>("Name").HasColumnName("name").IsRequired().Metadata.SetMaxLength(-1);
        table.IndexerProperty<string>("Body").HasColumnName("body").IsRequired().Metadata.SetMaxLength(-1);
        table.IndexerProperty<string>("Tags").HasColumnName("tags").Metadata.SetMaxLength(-1);
        table.IndexerProperty<string>("TraceParent").HasColumnName("trace_parent").Metadata.SetMaxLength(-1);
        table.IndexerProperty<long>("Since").HasColumnName("since");
        table.IndexerProperty<long>("DueAt").HasColumnName("due_at");
        table.IndexerProperty<long?>("RetryAt").HasColumnName("retry_at");
        table.IndexerProperty<int>("Attempts").HasColumnName("attempts");
        table.IndexerProperty<string>("ErrorCode").HasColumnName("error_code").Metadata.SetMaxLength(-1);
        table.IndexerProperty<string>("ErrorDetail").HasColumnName("error_detail").Metadata.SetMaxLength(-1);
        table.HasKey("Sequence");
        table.HasIndex("Target", "Sequence");
        table.HasIndex("DueAt");
        table.HasIndex("Id");
    }

    internal static void AddBoth(ModelBuilder model)
    {
        AddOutbox(model);
        var table = model.SharedTypeEntity<Dictionary<string, object>>("Actors.Receipt").ToTable("actors_receipts");
        table.IndexerProperty<string>("id").HasColumnName("id").HasColumnType("text");
        table.IndexerProperty<int?>("status").HasColumnName("status");
        table.IndexerProperty<string>("response").HasColumnName("response").HasColumnType("text").IsRequired(false);
        table.IndexerProperty<long>("created_at").HasColumnName("created_at");
        table.HasKey("id");
    }
}
