using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Sagas;

/// <summary>Definitions get services through their constructor.</summary>
public sealed class DefinitionServiceTests
{
    [Fact]
    public async Task A_definition_gets_options_a_keyed_service_and_the_client()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddSaga<Greet>(),
            silo => silo.Services.Configure<Greeting>(greeting => greeting.Text = "Hello").AddKeyedSingleton("name", "Ada"));
        var cancel = TestContext.Current.CancellationToken;

        var saga = await host.Client.Sagas.StartAsync<Greet>("1", new Order("1", 1), cancellationToken: cancel);

        Assert.Equal("""{"greet":"Hello Ada!"}""", (await saga.WaitAsync(Eventually.DefaultTimeout, cancel)).Result);
    }

    [Theory]
    [InlineData(typeof(Needs<Uri>), "needs System.Uri for 'service', which is not registered")]
    [InlineData(typeof(Needs<Greeting>), "which is scoped")]
    [InlineData(typeof(Needs<IEnumerable<Greeting>>), "which is scoped")]
    [InlineData(typeof(Needs<IOptionsSnapshot<Greeting>>), "which is scoped")]
    [InlineData(typeof(Needs<Tuple<Greeting>>), "needs a scoped service")]
    [InlineData(typeof(Needs<SagaRegistry>), "a service that needs the saga definitions")]
    [InlineData(typeof(Undecided), "has 2 public constructors")]
    public void A_service_that_cannot_be_had_is_a_fault_of_the_class(Type definition, string expected)
    {
        var services = new ServiceCollection().AddOptions().AddSagas().AddScoped<Greeting>().AddTransient<Tuple<Greeting>>();
        using var provider = services.AddSingleton(new SagaDefinitionType(definition)).BuildServiceProvider();

        var fault = Assert.Single(provider.GetRequiredService<SagaRegistry>().Faults);

        Assert.Contains(expected, fault, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silo_does_not_start_without_a_service_of_a_definition()
    {
        var failed = await Assert.ThrowsAnyAsync<Exception>(() => ActorsTestHost.StartAsync(actors => actors.AddSaga<Greet>()));

        Assert.Contains("Greet cannot be used. Its constructor needs System.String for 'name'", failed.Message, StringComparison.Ordinal);
    }

    private sealed class Greeting
    {
        public string Text { get; set; } = "";
    }

    [Saga("greet")]
    private sealed class Greet(IOptions<Greeting> greeting, [FromKeyedServices("name")] string name, ActorsClient client, char end = '!')
        : SagaDefinition<Order>
    {
        protected override void Build(SagaBuilder<Order> saga) => saga.Query("greet", step => step.Do<ActorsClient, string>(
            (same, _, _) => Task.FromResult(same == client ? $"{greeting.Value.Text} {name}{end}" : "Another client")));
    }

    [Saga("needs")]
    private sealed class Needs<TService>(TService service) : SagaDefinition<Order>
    {
        protected override void Build(SagaBuilder<Order> saga) => saga.Delay($"{service}", TimeSpan.FromSeconds(1));
    }

    [Saga("undecided")]
    private sealed class Undecided(TimeSpan delay) : SagaDefinition<Order>
    {
        public Undecided(int seconds)
            : this(TimeSpan.FromSeconds(seconds))
        {
        }

        protected override void Build(SagaBuilder<Order> saga) => saga.Delay("wait", delay);
    }
}
