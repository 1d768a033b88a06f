using Actors.Tests.Model.Claims;
using Actors.Tests.Model.Payments;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Model;

/// <summary>A few histories of the model. README.md says how to run more.</summary>
[Collection(LongestFirst.Mark + nameof(ProductModelTests))]
public sealed class ProductModelTests(SharedPostgres postgres)
{
    [Theory]
    [InlineData(1, 1, false)]
    [SecondTierData(2, 6, false)]
    [SecondTierData(8, 2, true)]
    public Task All_features_keep_their_promises_together(int firstSeed, int count, bool usesPostgres)
        => RunAsync(new ProductModel(usesPostgres ? postgres : null), firstSeed, count);

    [Theory]
    [InlineData(1, 1)]
    [SecondTierData(2, 6)]
    public Task Sagas_agree_with_the_books_of_a_payment_provider(int firstSeed, int count)
        => RunAsync(new PaymentModel(), firstSeed, count);

    [Fact]
    public Task Three_silos_keep_the_rules_of_a_claim() => RunAsync(new ClaimModel(), firstSeed: 1, count: 2000);

    private static async Task RunAsync(HistoryModel model, int firstSeed, int count)
    {
        foreach (var seed in Enumerable.Range(firstSeed, Effort.Times(count)))
        {
            var violations = await model.RunAsync(model.HistoryOf(seed));
            if (violations is [var first, ..]) Assert.Fail(await model.ExplainAsync(seed, first));
        }
    }
}
