using System.Net;
using Actors.Sagas;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Sagas;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>No request, grain call, step, subscriber or commit succeeds with a message that it has not saved.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class UnsavedMessageTests(SqliteBooks app)
{
    [Fact]
    public async Task A_request_gets_no_success_with_an_unsaved_message()
    {
        await using var web = await StartWebAsync(routes =>
        {
            routes.MapGet("/body", (Books books) => Forget(books));
            routes.MapGet("/empty", (Books books) => { Forget(books); });
            routes.MapGet("/redirect", (Books books) => Results.Redirect($"/{Forget(books)}"));
            routes.MapGet("/own-context", (IDbContextFactory<Books> contexts) =>
            {
                using (var own = contexts.CreateDbContext()) Forget(own);

                // The pool hands the same context out again.
                using var next = contexts.CreateDbContext();
                next.Enqueue(new Memo("in time"));
                return next.SaveChanges();
            });
        });

        var statuses = await GetAsync(web, "/body", "/empty", "/redirect", "/own-context");

        Assert.All(statuses, status => Assert.Equal(HttpStatusCode.InternalServerError, status));
        Assert.Contains(
            web.Services.GetFakeLogCollector().GetSnapshot(),
            line => line.Exception?.Message.Contains("the job 'memo'", StringComparison.Ordinal) is true);
    }

    [Fact]
    public async Task A_request_keeps_its_status_if_it_saves_fails_or_leaves_the_save_to_a_task()
    {
        await using var web = await StartWebAsync(routes =>
        {
            routes.MapGet("/saves", (Books books) => books.Enqueue(new Memo("saved")) + books.SaveChanges());
            routes.MapGet("/refuses", (Books books) => Results.BadRequest(Forget(books)));
            routes.MapGet("/rolls-back", (Books books) =>
            {
                using var transaction = books.Database.BeginTransaction();
                Forget(books);
                transaction.Rollback();
            });
            routes.MapGet("/task", (HttpResponse response, IDbContextFactory<Books> contexts) =>
            {
                var responding = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                response.OnStarting(() => Task.FromResult(responding.TrySetResult()));
                _ = SaveLaterAsync(contexts, responding.Task);
                return "accepted";
            });
        });

        var statuses = await GetAsync(web, "/saves", "/refuses", "/rolls-back", "/task");

        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.BadRequest, HttpStatusCode.OK, HttpStatusCode.OK], statuses);
    }

    [Fact]
    public async Task A_request_can_discard_a_message_together_with_its_rows()
    {
        await using var web = await StartWebAsync(routes =>
        {
            routes.MapGet("/preview", (Books books) =>
            {
                books.Lines.Add(new Line { Text = "preview" });
                Forget(books);
            });
            routes.MapGet("/message-first", (Books books) =>
            {
                Forget(books);
                books.Lines.Add(new Line { Text = "preview" });
                books.ChangeTracker.Clear();
            });
            routes.MapGet("/change", (Books books) =>
            {
                books.Attach(new Tariff { Id = "a", Text = "old" }).Entity.Text = "new";
                Forget(books);
            });
            routes.MapGet("/too-late", (Books books) =>
            {
                books.Lines.Add(new Line { Text = "saved" });
                books.SaveChanges();
                Forget(books);
            });
        });

        var statuses = await GetAsync(web, "/preview", "/message-first", "/change", "/too-late");

        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.OK, HttpStatusCode.OK, HttpStatusCode.InternalServerError], statuses);
    }

    [Fact]
    public void A_commit_with_an_unsaved_message_is_refused()
    {
        using var books = app.NewContext();
        using var transaction = books.Database.BeginTransaction();
        Forget(books);

        var refusal = Assert.Throws<InvalidOperationException>(transaction.Commit);

        Assert.Contains("Call SaveChanges", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_step_and_a_subscriber_do_not_succeed_with_an_unsaved_message()
    {
        var database = await TenantApp.MigrateAsync(await app.CreateDatabaseAsync());
        using var log = new WarningLog();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Journal>().AddSaga<Forgetful>().AddJob<WriteMemo, Memo>(_ => { }).Services
                .AddDbContextFactory<Books>(database)
                .AddActorsOutbox<Books>()
                .AddSubscriber<Forgetter>("forgetter", options => options.On<Journal, Appended>().FromOldest()),
            silo: log.AddTo);

        var saga = await host.Client.Sagas.StartAsync<Forgetful>("a", new Approval("ada"), cancellationToken: Cancel);
        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Status != SagaStatus.Running);
        var stuck = await saga.DescribeAsync(Cancel);
        await host.Client.Entities.Get<Journal>("a").ExecuteAsync(new Append("a"), cancellationToken: Cancel);

        Assert.Equal(SagaStatus.Stuck, stuck.Status);
        Assert.Contains("the job 'memo'", stuck.Error!.Detail, StringComparison.Ordinal);
        await Eventually.HoldsAsync(() => Task.FromResult(log.With("forgetter").Count > 0));
    }

    [Fact]
    public async Task A_call_of_a_grain_succeeds_only_if_it_has_saved_its_message()
    {
        var grain = app.Host.Grains.GetGrain<IMemoWriterGrain>("a");

        await grain.WriteAsync(saves: true);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => grain.WriteAsync(saves: false));

        Assert.Contains("IMemoWriterGrain.WriteAsync", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("the job 'memo'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_filter_that_was_registered_before_the_outbox_can_save_for_a_grain()
    {
        await app.Host.Grains.GetGrain<IMemoWriterGrain>("a").LeaveToFilterAsync();

        await Eventually.HoldsAsync(async () => await app.CountLinesAsync("from a filter") == 1);
    }

    [Fact]
    public async Task A_grain_that_streams_its_reply_can_save_after_the_last_item()
    {
        await app.Host.Grains.GetGrain<IMemoWriterGrain>("a").StreamAsync().WithBatchSize(1).ToListAsync(Cancel);

        await Eventually.HoldsAsync(async () => await app.CountLinesAsync("from a stream") == 1);
    }

    private static string Forget(Books books) => books.Enqueue(new Memo("forgotten"));

    private static async Task SaveLaterAsync(IDbContextFactory<Books> contexts, Task responding)
    {
        await using var books = contexts.CreateDbContext();
        books.Enqueue(new Memo("later"));
        await responding;
        await books.SaveChangesAsync();
    }

    private static async Task<HttpStatusCode[]> GetAsync(WebApplication web, params string[] paths)
    {
        using var http = new HttpClient { BaseAddress = new Uri(web.Urls.Single()) };
        return await Task.WhenAll(paths.Select(async path =>
        {
            using var response = await http.GetAsync(path, Cancel);
            return response.StatusCode;
        }));
    }

    private async Task<WebApplication> StartWebAsync(Action<WebApplication> map)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddFakeLogging();
        builder.Services.AddPooledDbContextFactory<Books>(await TenantApp.MigrateAsync(await app.CreateDatabaseAsync()));

        // Nothing is delivered, so the application needs no cluster.
        builder.Services.AddActorsOutbox<Books>();
        var relays = builder.Services.Where(service => service.ServiceType == typeof(IHostedService)).ToList();
        foreach (var relay in relays) builder.Services.Remove(relay);

        var web = builder.Build();
        map(web);
        await web.StartAsync(Cancel);
        return web;
    }

    [Saga("forgetful")]
    private sealed class Forgetful : SagaDefinition<Approval>
    {
        protected override void Build(SagaBuilder<Approval> saga)
            => saga.Pivot("mail", step => step.Do<Books>((books, _, _) => Task.FromResult(Forget(books))));
    }

    private sealed class Forgetter(Books books) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken) => Task.FromResult(Forget(books));
    }
}
