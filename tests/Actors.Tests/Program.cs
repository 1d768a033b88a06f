using Actors.Tests.DistributedLock;
using Actors.Tests.Hosting;
using Actors.Tests.Model;
using Actors.Tests.Sagas.Histories;
using Actors.Tests.Storage;
using Actors.Tests.Testing;

// The suite's own program, so that a test can start it once more as a process to kill, and the model and the histories can run alone.
if (args is [CrashWriter.Argument, var path]) return await CrashWriter.RunAsync(path);
if (args is [LockTaker.Argument, ..]) return await LockTaker.RunAsync(args[1..]);
if (args is [ProcessEndTests.OverrunArgument]) return ProcessEndTests.Overrun();
if (args is [ModelCommand.Argument, ..]) return await ModelCommand.RunAsync(args[1..]);
if (args is [HistoriesCommand.Argument, ..]) return await HistoriesCommand.RunAsync(args[1..]);
if (args.Contains(TestApplication.Argument)) return await TestApplication.RunAsync(args);
return await Actors.TestSuite.RunAsync(args, firstTierThreads: "4x");
