return await Actors.TestSuite.RunAsync(args);
