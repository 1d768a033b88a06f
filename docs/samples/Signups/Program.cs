using Actors;
using Microsoft.EntityFrameworkCore;
using Signups;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddDbContext<AppDb>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("app")));
builder.Services.AddHttpClient<Mailer>(http => http.BaseAddress = new Uri(builder.Configuration["MailService"]!));
builder.AddActorsServer(actors =>
{
    actors.AddJob<SendMail, Letter>(job => job.RateLimit("mail", perSecond: 10));
    actors.AddJob<Import, ContactCard>(job => job.Hold(x => $"import-{x.Context.Tenant}", permits: 2));
});
builder.Services.AddActorsOutbox<AppDb>();
builder.Services.AddScoped<Tenant>();
builder.Services.AddActorsFilter<TenantFilter>();

var app = builder.Build();
app.UseActorsProblems();

// An application takes the tenant from the user that it has authenticated.
app.Use((http, next) =>
{
    http.RequestServices.GetRequiredService<Tenant>().Id = (string?)http.GetRouteValue("tenant");
    return next(http);
});

app.Use(async (http, next) =>
{
    var tenant = http.RequestServices.GetRequiredService<Tenant>();
    using (ActorsContext.SetTenant(tenant.Id)) await next(http);
});

app.MapPost("/{tenant}/users", async (User user, AppDb db) =>
{
    db.Users.Add(user);
    db.Enqueue(new Letter(user.Email, "Welcome!"));
    await db.SaveChangesAsync();
    return Results.Created();
});

app.MapPost("/{tenant}/contacts", async (ContactCard[] cards, AppDb db) =>
{
    foreach (var card in cards) db.Enqueue(card);
    await db.SaveChangesAsync();
    return Results.Accepted();
});

// An application applies its migrations instead.
await using (var scope = app.Services.CreateAsyncScope())
{
    await scope.ServiceProvider.GetRequiredService<AppDb>().Database.EnsureCreatedAsync();
}

await app.RunAsync();
