using Xunit.MicrosoftTestingPlatform;

await Actors.OneSuiteAtATime.WaitForTurnAsync(args);
return args.Any(argument => argument is "-automated" or "@@")
    ? await Xunit.Runner.InProc.SystemConsole.ConsoleRunner.Run(args)
    : await TestPlatformTestFramework.RunAsync(args, Actors.SelfRegisteredExtensions.AddSelfRegisteredExtensions);
