using Actors.Faults;
using Actors.Faults.Failover;
using Actors.Faults.Food;
using Actors.Faults.Histories;
using Actors.Faults.Robustness;
using Actors.Faults.Services;
using Actors.Tests.Support;
using Xunit.MicrosoftTestingPlatform;

ShortLivedProcesses.OptimizeOnlyHotCode();

// The suite's own program, so that a test can start it once more as a client or a silo to kill or to freeze.
return args switch
{
    [HistoryWorker.Argument, ..] => await HistoryWorker.RunAsync(args[1..]),
    [ClientWorker.Argument, ..] => await ClientWorker.RunAsync(args[1..]),
    [SubscriberWorker.Argument, ..] => await SubscriberWorker.RunAsync(args[1..]),
    [FoodSilo.Argument, var tickets] => await FoodSilo.RunAsync(tickets),
    [LookupSilo.Argument] => await LookupSilo.RunAsync(),
    [FailoverHosts.SiloArgument, var hosting] => await FailoverHosts.RunSiloAsync(Enum.Parse<SiloHosting>(hosting)),
    [FailoverHosts.ClientArgument, var hosting] => await FailoverHosts.RunClientAsync(Enum.Parse<SiloHosting>(hosting)),
    [FailoverCommand.Name, ..] => await FailoverCommand.RunAsync(args[1..]),
    [RobustnessCommand.Name, ..] => await RobustnessCommand.RunAsync(args[1..]),
    [SomeCommand.Name, ..] => await SomeCommand.RunAsync(args[1..], RunTestsAsync),
    _ => await RunTestsAsync(args),
};

static Task<int> RunTestsAsync(string[] args) => TestPlatformTestFramework.RunAsync(args, Actors.SelfRegisteredExtensions.AddSelfRegisteredExtensions);
