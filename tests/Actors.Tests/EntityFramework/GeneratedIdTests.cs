using Actors.Jobs;
using Actors.Sagas;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.Tests.EntityFramework;

/// <summary>A message or a result copies the id of a row before that id is generated. No host is needed to notice it.</summary>
public sealed class GeneratedIdTests : IDisposable
{
    private const string Remedy = "save again, and commit";

    private readonly SqliteConnection _connection = new("Data Source=:memory:");
    private readonly Store _db;

    public GeneratedIdTests()
    {
        _connection.Open();
        _db = NewContext();
        _db.Database.EnsureCreated();
    }

    public void Dispose()
    {
        _db.Dispose();
        _connection.Dispose();
    }

    [Theory]
    [InlineData("member")]
    [InlineData("other name")]
    [InlineData("name of the row")]
    [InlineData("list")]
    [InlineData("nested row")]
    [InlineData("link")]
    [InlineData("column of another row")]
    [InlineData("number sign")]
    [InlineData("number")]
    [InlineData("foreign key")]
    [InlineData("job id")]
    [InlineData("job key")]
    [InlineData("tag")]
    [InlineData("saga id")]
    [InlineData("saga input")]
    [InlineData("signal")]
    [InlineData("entity id")]
    public void A_message_with_an_id_that_is_not_generated_yet_is_refused(string place)
    {
        var order = _db.Add(new Order()).Entity;

        var refusal = Assert.Throws<InvalidOperationException>(() => Add(place, order));

        Assert.Contains("Order.Id", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(Remedy, refusal.Message, StringComparison.Ordinal);
        Assert.Single(_db.ChangeTracker.Entries());
    }

    [Fact]
    public void A_message_that_is_added_before_its_row_stops_the_save()
    {
        var order = new Order();
        _db.Enqueue(new Mail { OrderId = order.Id });
        _db.Add(order);

        Assert.Contains(Remedy, Assert.Throws<InvalidOperationException>(() => _db.SaveChanges()).Message, StringComparison.Ordinal);
        Assert.Empty(_db.Set<Order>());
    }

    [Fact]
    public void A_guid_that_the_context_generates_later_stops_the_save()
    {
        var voucher = new Voucher();
        _db.Enqueue(new Mail { VoucherId = voucher.Id });
        _db.Add(voucher);

        Assert.Contains("Voucher.Id", Assert.Throws<InvalidOperationException>(() => _db.SaveChanges()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_message_of_an_interceptor_stops_the_save()
    {
        using var db = NewContext(new DomainEvents());
        db.Add(new Order());

        Assert.Contains(Remedy, Assert.Throws<InvalidOperationException>(() => db.SaveChanges()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_zero_that_is_no_id_of_a_new_row_is_saved()
    {
        _db.Add(new Order());
        _db.Enqueue(new Mail { Discount = 0, Paid = 0, Text = "0 items at 0.50, v1.0" });
        _db.Enqueue(new Mail { CustomerId = 0, VoucherId = Guid.Empty });
        _db.Enqueue(new Mail { CustomerId = 7, Order = 0 });
        _db.Enqueue(new Mail { TenantId = 0, Text = "<a style='border:0' class='border-0' href='?sortOrder=0'>Order 0% loans</a>" });
        _db.Enqueue(new Mail(), new JobOptions { Id = "import-17-0" });
        _db.SendCommand("shard-0", new Append("0"));

        _db.SaveChanges();

        Assert.Equal(5, _db.GetEnqueuedJobs<Mail>().Count);
    }

    [Fact]
    public void A_zero_in_a_column_of_one_new_row_is_not_taken_for_the_id_of_another()
    {
        _db.AddRange(new Order(), new Customer());
        _db.Enqueue(new Mail { TenantId = 0 });

        _db.SaveChanges();

        Assert.Single(_db.GetEnqueuedJobs<Mail>());
    }

    [Fact]
    public void A_zero_that_is_named_like_a_foreign_key_to_a_new_row_is_that_rows_id()
    {
        var order = new Order();
        _db.Add(new Voucher { Sale = order });

        var refusal = Assert.Throws<InvalidOperationException>(() => _db.Enqueue(new Mail { SaleId = order.Id }));

        Assert.Contains("Order.Id", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_way_that_the_refusal_names_gives_the_job_its_id()
    {
        using var transaction = _db.Database.BeginTransaction();
        var order = _db.Add(new Order()).Entity;
        _db.SaveChanges();
        _db.Enqueue(new Mail { OrderId = order.Id, PurchaseId = 0 });
        _db.SaveChanges();
        transaction.Commit();

        Assert.Equal(1, Assert.Single(_db.GetEnqueuedJobs<Mail>()).Input.OrderId);
    }

    [Theory]
    [InlineData("id", true)]
    [InlineData("ids", true)]
    [InlineData("record", true)]
    [InlineData("text", true)]
    [InlineData("id as text", true)]
    [InlineData("id as a wider number", true)]
    [InlineData("saved id", false)]
    [InlineData("row", false)]
    [InlineData("discount", false)]
    [InlineData("record with a discount", false)]
    public async Task A_result_with_an_id_that_is_not_generated_yet_is_rolled_back(string result, bool isRefused)
    {
        var step = new StepInvocation { IdempotencyKey = "step" };

        var refusal = await Record.ExceptionAsync(() => _db.ExecuteOnceAsync(step, () => Task.FromResult(Work()), Cancel));

        Assert.Equal(isRefused ? true : null, refusal?.Message.Contains("Order.Id", StringComparison.Ordinal));
        Assert.Equal(isRefused ? 0 : 1, await _db.Set<Order>().CountAsync(Cancel));

        object Work()
        {
            var order = _db.Add(new Order()).Entity;
            if (result == "saved id") _db.SaveChanges();
            return result switch
            {
                "ids" => new List<int> { order.Id },
                "record" => new Mail { OrderId = order.Id },
                "text" => $"orders/{order.Id}",
                "id as text" => $"{order.Id}",
                "id as a wider number" => (long)order.Id,
                "row" => new { Order = order, Count = 0 },
                "discount" => 0m,
                "record with a discount" => new Mail { Discount = 0 },
                _ => order.Id,
            };
        }
    }

    private Store NewContext(params IInterceptor[] interceptors)
        => new(new DbContextOptionsBuilder().UseSqlite(_connection).AddInterceptors(interceptors).Options);

    private void Add(string place, Order order)
    {
        Action add = place switch
        {
            "member" => () => _db.Enqueue(new Mail { OrderId = order.Id }),
            "other name" => () => _db.Enqueue(new Mail { PurchaseId = order.Id }),
            "name of the row" => () => _db.Enqueue(new Mail { Order = order.Id }),
            "list" => () => _db.Enqueue(new Mail { OrderIds = [7, order.Id] }),
            "nested row" => () => _db.Enqueue(new Mail { Row = order }),
            "link" => () => _db.Enqueue(new Mail { Text = $"https://shop.example/orders/{order.Id}" }),
            "column of another row" => () => _db.Enqueue(new Mail { EntityId = order.Id }),
            "number sign" => () => _db.Enqueue(new Mail { Text = $"Order #{order.Id}" }),
            "number" => () => _db.Enqueue(new Mail { OrderNumber = order.Id }),
            "foreign key" => () => _db.Enqueue(new Mail { SaleId = order.Id }),
            "job id" => () => _db.Enqueue(new Mail(), new JobOptions { Id = $"mail-{order.Id}" }),
            "job key" => () => _db.Enqueue(new Mail(), new JobOptions { Key = $"{order.Id}" }),
            "tag" => () => _db.Enqueue(new Mail(), new JobOptions { Tags = [$"order:{order.Id}"] }),
            "saga id" => () => _db.StartSaga($"{order.Id}", new Meal("pizza")),
            "saga input" => () => _db.StartSaga("in-json", "a", $$"""{"order_id":"{{order.Id}}"}"""),
            "signal" => () => _db.SignalSaga<Deliver>("a", "accepted", new { order.Id }),
            _ => () => _db.SendCommand($"order-{order.Id}", new Append("a")),
        };
        add();
    }

    private sealed class Store(DbContextOptions options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.AddActors().Entity<Order>();
            modelBuilder.Entity<Customer>();
            modelBuilder.Entity<Voucher>();
        }
    }

    private sealed class Order
    {
        public int Id { get; set; }

        public int TenantId { get; set; }
    }

    private sealed class Customer
    {
        public long Id { get; set; }
    }

    private sealed class Voucher
    {
        public Guid Id { get; set; }

        public int EntityId { get; set; }

        public Order? Sale { get; set; }

        public int? SaleId { get; set; }
    }

    private sealed record Mail
    {
        public long? OrderId { get; init; }

        public long? OrderNumber { get; init; }

        public long? PurchaseId { get; init; }

        public long? EntityId { get; init; }

        public long? SaleId { get; init; }

        public long? TenantId { get; init; }

        public long? CustomerId { get; init; }

        public Guid? VoucherId { get; init; }

        public long? Order { get; init; }

        public long[] OrderIds { get; init; } = [];

        public Order? Row { get; init; }

        public long? Discount { get; init; }

        public long? Paid { get; init; }

        public string? Text { get; init; }
    }

    private sealed class DomainEvents : SaveChangesInterceptor
    {
        public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
        {
            var db = eventData.Context!;
            db.Enqueue(new Mail { OrderId = db.ChangeTracker.Entries<Order>().Single().Entity.Id });
            return result;
        }
    }
}
